// Listings that lack something, each after the earlier blocks of its page, with what its complete file prints on a JVM.
// With `acks=0`, Kafka reports the offset -1.

/** It runs beside a listing that `reads`. */
export const FEED = `producer.send(new ProducerRecord<>("fed", "k", "tea"));`;

export interface Listing {
  blocks: string[];
  prints: string;
  reads?: boolean;
}

const offset = (producer = "producer"): string => `${producer}.send(new ProducerRecord<>("t", "v")).get().offset()`;
const print = (value: string): string => `System.out.println(${value});`;
const ACKS = `props.put("acks", "0");`;
const listing = (prints: string, ...blocks: string[]): Listing => ({ blocks, prints });
const reading = (prints: string, ...blocks: string[]): Listing => ({ blocks, prints, reads: true });
const inPool = (code: string): string => `var pool = Executors.newSingleThreadExecutor();
  pool.submit(() -> { Thread.sleep(300); ${code} return null; });
  pool.shutdown();`;

export const LISTINGS: Record<string, Listing> = {
  "a parameter does not hide the producer": listing(
    "-1",
    `${ACKS}
    long publish(Producer<String, String> producer) throws Exception { return ${offset()}; }
    Function<Object, Object> same = producer -> producer;
    ${print("publish(producer)")}`,
  ),
  "a producer in a method has the settings": listing(
    "-1",
    `long publish() throws Exception { return ${offset()}; } ${ACKS} ${print("publish()")}`,
  ),
  "a producer in a field's value exists before it": listing(
    "0",
    `private Producer<String, String> own = producer; ${print(offset("own"))}`,
  ),
  "String.join awaits no thread": listing("a,b0", inPool(print(`String.join(",", "a", "b") + ${offset()}`))),
  "a configured producer outlasts main too": listing("-1", ACKS + inPool(print(offset()))),
  "the producer can be assigned": listing("0", `producer = new KafkaProducer<>(props); ${print(offset())}`),
  "the producer can be replaced": listing(
    "-1",
    `producer.close(); ${ACKS} producer = new KafkaProducer<>(props); ${print(offset())}`,
  ),
  "a method reference commits": reading(
    "null",
    `props.put("auto.commit.interval.ms", "100");
    Runnable unused = consumer::commitSync;
    while (consumer.poll(Duration.ofSeconds(1)).isEmpty()) {}
    for (int i = 0; i < 3; i++) consumer.poll(Duration.ofMillis(300));
    var first = new TopicPartition("fed", 0);
    ${print("consumer.committed(Set.of(first)).get(first)")}`,
  ),
  "an own method named subscribe subscribes no consumer": reading(
    "tea",
    `void subscribe() {} this.subscribe(); 
    while (true) for (var it : consumer.poll(timeout)) { ${print("it.value()")} return; }`,
  ),
  "any settings map configures any client": listing(
    "-1",
    `paramMap.put(ProducerConfig.ACKS_CONFIG, "0"); ${print(offset("kafkaProducer"))}`,
  ),
  "an admin client and a topic": listing(
    "2",
    `var result = admin.createTopics(List.of(new NewTopic(topic, 2, REPLICATION_FACTOR)));
    ${print("result.numPartitions(topic).get()")}`,
  ),
  "a name has the type of its parameter": listing(
    "3 my-topic-0@0",
    `var sent = producer.send(new ProducerRecord<byte[], byte[]>(topic, key, value)).get();
    ${print(`sent.serializedKeySize() + " " + sent`)}`,
  ),
  "a record to send, and a callback": listing("done(my-topic-0@0, null)", "producer.send(order, done);"),
  "records are polled, and handlers print": reading(
    "save: [k, tea]\nauditService.note: [0]\nhandle: [tea]",
    "for (var it : records) { save(it.key(), it.value()); auditService.note(it.offset()); handle(it.value()); }",
  ),
  "a handler prints each record of a batch": reading("process: [fed-0@0, tea]", "process(records);"),
  "a record is known by its methods": reading("tea", print("first.value()")),
  "a collection that it fills begins empty": listing(
    "{a=1}",
    `counts.put("a", 1); if (!counts.isEmpty()) ${print("counts")}`,
  ),
  "the nearest earlier declaration wins": listing(
    "teas-0",
    `String topic = "old";`,
    `class Shop { static final String NAME = "teas"; void open() { String topic = NAME; } }`,
    `var first = new TopicPartition(topic, 0);`,
    print("first"),
  ),
  "settings continue through the blocks between": listing(
    "{acks=0, retries=1}",
    `Map<String, Object> config = new TreeMap<>(); config.put("acks", "0"); if (false) System.exit(1);`,
    `config.put("retries", 1);`,
    print("config"),
  ),
  "an earlier send is not repeated": listing(
    "0",
    `ProducerRecord<String, String> record = new ProducerRecord<>("t", "v"); producer.send(record);`,
    print("producer.send(record).get().offset()"),
  ),
  "an earlier method and class get their names too": listing(
    "6 0",
    `private int twice(int n) { return 2 * n; }`,
    `class Sender { long send() throws Exception { return ${offset()}; } }`,
    print(`twice(3) + " " + new Sender().send()`),
  ),
  "a class can use the fragment's variables": listing(
    "2",
    `int count = 2; class Reader { int get() { return count; } } ${print("new Reader().get()")}`,
  ),
  "a class without imports is a fragment": listing(
    "0",
    `class Demo { public static void main(String[] args) throws Exception { ${print(`${offset()} + args.length`)} } }`,
  ),
  "invisible spaces, dots and a last semicolon": listing(
    "a\u00a0b",
    `if (true) {\n\u00a0\u3000...\n}\u200b\n……\nSystem.out.println("a\u00a0b") // end`,
  ),
  "a variable without its value, and a class of constants": listing(
    "my-topic-0@0",
    `Producer<String, String> sender = ...;
    Logger log = LoggerFactory.getLogger(Shop.class);
    RecordMetadata RecordMetadata = sender.send(new ProducerRecord<>(Names.TOPIC, "v")).get(); ${print("RecordMetadata")}`,
  ),
  "a listing that the next one continues": listing("0\n1", `for (int i = 0; i < 2; i++) {\n  ${print("i")}`),
  "a set of seen messages begins empty": listing(
    "[a]",
    `if (!seenMessages.contains("a")) seenMessages.add("a"); ${print("seenMessages")}`,
  ),
  "each test has an instance of its own": listing(
    "one passed\ntwo passed\nthree skipped",
    `int calls;
    @BeforeEach void prepare() { calls++; }
    @Test void one() { assertEquals(1, calls); }
    @Test void two() throws Exception { assertEquals(1, calls + ${offset()}); }
    @Disabled @Test void three() { fail("run"); }`,
  ),
};
