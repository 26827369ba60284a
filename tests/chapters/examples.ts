// Right and wrong chapters, for `steplog check` and for the page. The expected output of tools is Kafka 4.3.0's.
import { COMMITS_FIRST, COMMITS_LAST, tool } from "../support/chapters.js";

export const fence = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\`\n\n`;
export const java = (code: string): string => fence("java", code);
export const sh = (...lines: string[]): string => fence("sh", lines.join("\n"));
export const marked = (name: string, blocks: string): string => `<div data-step-${name}>\n\n${blocks}</div>\n\n`;
export const excluded = (blocks: string): string => marked('commands="off"', blocks);
export const prints = (text: string): string => marked("output", fence("text", text));
export const inLab = (code: string, client = "Ledger"): string =>
  `<step-lab src="crash.toml"></step-lab>\n\n<step-command for="crash" as="${client}">\n\n${java(code)}</step-command>\n\n`;

export const SEND = 'producer.send(new ProducerRecord<>("t", "v"));';
const PRINT = java('for (int record : List.of(10, 20, 30)) System.out.println("total=" + record);');
export const CREATE = sh(tool("topics", "--create --topic t --partitions 3"));
export const CONSUME = tool("console-consumer", "--topic t --from-beginning");
const WHOLE_CLASS = `public class App { public static void main(String[] args) {
  var own = new Properties();
  own.put("bootstrap.servers", "kafka:9092"); own.put("group.id", "g"); own.put("auto.offset.reset", "earliest");
  var consumer = new KafkaConsumer<>(own, new StringDeserializer(), new StringDeserializer());
  ${COMMITS_FIRST} } }`;

export const produce = (...values: string[]): string =>
  sh(`printf '${values.join("\\n")}\\n' | ${tool("console-producer", "--topic t")}`);
const LOOP = java(
  "while (true) for (var record : consumer.poll(Duration.ofSeconds(1))) System.out.println(record.value());",
);
const IN_GROUP = `${CONSUME} --group g`;
const groupIs = (state: string, members: number): string =>
  sh(tool("consumer-groups", "--describe --group g --state")) + prints(`...\nGROUP ...\ng ... ${state} ${members}`);
const reset = (group: string): string =>
  sh(tool("consumer-groups", `--group ${group} --topic t --reset-offsets --to-earliest --execute`));
const CUT = '{"version":1,"partitions":[{"topic":"t","partition":0,"offset":70}]}';

/** A chapter, and why its last block fails. */
export type Example = [chapter: string, failure?: RegExp];

/** Blocks that run beside each other. */
export const CONCURRENT: Example[] = [
  [produce("a") + sh(IN_GROUP) + prints("a") + groupIs("Stable", 1) + produce("b") + reset("g") + groupIs("Empty", 0)],
  [produce("a") + LOOP + reset("my-group") + LOOP + prints("a")],
  [produce("a") + (sh(CONSUME) + prints("a")).repeat(9)],
  [produce("a") + sh(CONSUME, "a", "^C", tool("topics", "--list --exclude-internal")) + prints("a\nt")],
  [produce("a") + sh(IN_GROUP) + marked("fails", reset("g"))],
  [produce("a") + sh(IN_GROUP, "a", "^C") + groupIs("Empty", 0)],
  [produce("a") + sh(IN_GROUP) + prints("a\n^CProcessed a total of 1 messages") + produce("b") + groupIs("Empty", 0)],
  [produce("a") + sh(IN_GROUP) + prints("a\n^C") + groupIs("Empty", 0)],
  [produce("a") + marked("stops", sh(IN_GROUP)) + groupIs("Empty", 0)],
  [produce("a") + sh(IN_GROUP) + groupIs("Empty", 0), /other than/],
  [produce("a") + sh(IN_GROUP) + reset("other") + groupIs("Stable", 1)],
  [produce("a") + sh(`${CONSUME} --max-messages 2`) + prints("a\nb") + produce("b")],
  [produce("a") + sh(CONSUME) + prints("a\nb\nc") + produce("b") + sh(tool("console-producer", "--topic t"), ">c")],
  [java('System.out.println("record");').repeat(33)],
];

export const EXAMPLES: Example[] = [
  ...CONCURRENT,
  [
    '<div data-step-brokers="1,2,3"></div>\n\n' +
      marked("optional", sh("tail server.log", tool("topics", "--create --topic t --replica-assignment 2:1"))) +
      prints("Created topic t.") +
      marked("waits", sh("docker kill kafka-2")) +
      marked("samples", sh(tool("console-consumer", "--topic t --max-messages 1"))) +
      prints("sample-1"),
  ],
  [
    produce("Error: Disk is full") +
      sh(`${CONSUME} --max-messages 1`) +
      prints("Error: Disk is full\nProcessed a total of 1 messages"),
  ],
  [java('System.err.println("record\\n\\tat home");')],
  [
    java('for (int i = 0; i < 5000; i++) System.out.println("record " + i);') +
      prints("record 0\n...\nrecord 2500\n...\nrecord 4999"),
  ],
  [sh(`seq 1500; ${tool("topics", "--list")}`) + prints("1\n2\n...\n1500")],
  [java(`while (true) ${SEND}`) + sh(tool("topics", "--list")) + prints("t")],
  [sh(tool("topics", "--create"), "  --topic t"), /--create \\\n +--topic t$/],
  [sh(tool("topics", "–create --topic “t”")), /a dash .*curly quotes.*--create --topic "t"$/s],
  [sh(tool("topics", "--create \\"), "  # its name", "  --topic t"), /--create \\\n +--topic t$/],
  [CREATE.replace("kafka", "kafak"), /command not found/],
  [fence("bat", tool("topics", "--create ^\n  --topic t"))],
  [marked("setup", sh(tool("topics", "–create --topic t"))) + sh(tool("topics", "--list")) + prints("t")],
  [sh(tool("topics", "--descibe | head -3")), /descibe/],
  [sh(`${tool("topics", "--describe --topic t --colour")}; echo done`, "clear"), /colour/],
  [
    sh(
      `${tool("topics", "--describe --topic t --colour")} || echo none`,
      `${tool("topics", "--list")} | grep t | wc -l`,
    ),
  ],
  [
    CREATE + produce("a") + sh(`echo '${CUT}' > cut.json`, tool("delete-records", "--offset-json-file cut.json")),
    /OffsetOutOfRange/,
  ],
  [CREATE + sh(tool("delete-records", `--offset-json-file '${CUT.replace("70", "0")}'`)), /JSON in place/],
  [java('props.put("enable.idempotence", "true");\nprops.put("acks", "1");'), /ConfigException/],
  [PRINT + prints("total=10\n...\ntotal=20\n  tot...0")],
  ...["total=1\n...", "...\ntotal=20", "total=20\n...", "...\ntotal=20\n...\ntotal=10\n...", ""].map(
    (text): [string, RegExp] => [PRINT + prints(text), /other than/],
  ),
  [java("producer.send(1);"), /Line 1: /],
  [java(`${SEND} throw new Error();`), /status 1/],
  [java(`${SEND} System.exit(130);`), /Ctrl-C/],
  [java(`${SEND} new Thread(() -> { throw new Error(); }).start();`), /uncaught/],
  [java(`var producer = new KafkaProducer<>(props); ${SEND}`), /1 record/],
  [CREATE + java('producer.send(new ProducerRecord<>("t", 7, "k", "v"));'), /Failed to send/],
  [java(`${SEND} new CountDownLatch(1).await();`), /has not ended/],
  [sh(`${tool("topics", "--describe --topic t --colour")}\necho done`), /ended with an error/],
  [sh(tool("topics", '--create --topic "t')), /rest of a command/],
  [CREATE + marked("fails", CREATE) + prints("...already exists...")],
  [marked("fails", CREATE), /did not fail/],
  [CREATE + marked("setup", CREATE) + marked("fails", java(SEND)), /set-up failed/],
  [marked("setup", CREATE) + java('System.out.println(producer.partitionsFor("t").size());') + prints("3")],
  [sh(tool("console-producer", "--topic t")) + sh(`${CONSUME} --max-messages 3`)],
  [sh(tool("topics", "--create --topic u --replication-factor 3")) + sh(CONSUME)],
  [CREATE + marked("cluster", "") + CREATE],
  [CREATE + sh(CONSUME) + prints("v") + java(SEND)],
  [CREATE + sh(CONSUME) + prints("v"), /other than/],
  [sh("docker kill kafka\ndocker start kafka") + CREATE],
  [inLab(COMMITS_FIRST) + prints("t-0@0 v0\nt-0@1 v1\nt-0@2 v2")],
  [marked("fails", java("producer.sned(1);")), /must not compile/],
  [marked('fails="compile"', java("producer.sned(1);"))],
  [java(`${SEND} try { List.of().get(0); } catch (Exception e) { e.printStackTrace(); }`), /has an error.*Index/s],
  [java(`${SEND} var pool = Executors.newFixedThreadPool(1); pool.submit(() -> 1 / 0); pool.shutdown();`), /by zero/],
  [sh(`echo abc | ${tool("console-producer", "--topic t --producer-property max.request.size=1")}`), /has an error/],
  [java(SEND) + sh(`${CONSUME} --max-messages 2`), /has not ended/],
  [java(SEND) + sh(`${CONSUME} --timeout-ms 9000`)],
  [sh("docker kill kafka") + sh(CONSUME), /every broker is down/],
  [sh("export BS=localhost:9092") + CREATE.replace("localhost:9092", "$BS")],
  [inLab(WHOLE_CLASS.replace("var consumer", 'own.putAll(Map.of("max.poll.records", 1)); $&')), /never began/],
  [java(`${SEND} System.out.println(1); new Error().printStackTrace();`) + prints("1"), /has an error/],
  [inLab(WHOLE_CLASS)],
  [inLab(WHOLE_CLASS).replace("src=", 'knobs="batch=2" src='), /fault 1 of the lab never began/],
  [inLab(COMMITS_LAST), /is 8, but must be 3/],
  [inLab(SEND), /creates no consumer/],
  [inLab(COMMITS_FIRST).replace(/<step-lab.*/, ""), /no <step-lab>/],
];
