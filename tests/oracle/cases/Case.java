// What the cases share. The class Variant is generated, and has a field for each key of a case's `variants`.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

class Case {
    interface Action { void run() throws Exception; }

    /** The longest that a case waits for something that it expects. */
    static final long PATIENCE_MS = 30_000;
    /** The time in which the recorder applies a fault, also on a busy machine. */
    static final long FAULT_MS = 2000;

    /** The topic of the current behaviour, and the id of its group and its transactions. */
    static String name;
    private static int behaviours;
    private static Admin admin;

    // ---- output ----

    /** Prints a title. What follows is compared with the recordings as a whole. */
    static void title(String text) { print("# " + text); }

    /** Runs a behaviour with a new topic that has this many partitions, or with none. */
    static void behaviour(String title, int partitions, Action action) {
        title(title);
        name = "t" + ++behaviours;
        try {
            if (partitions > 0) createTopic(name, partitions);
            action.run();
        } catch (Exception e) {
            print("uncaught " + describe(e));
        }
    }

    static void print(Object line) { System.out.println(line); }

    static void show(String label, Callable<Object> call) {
        try {
            print(label + ": " + call.call());
        } catch (Exception e) {
            print(label + " throws " + describe(e));
        }
    }

    static void attempt(String label, Action action) {
        show(label, () -> {
            action.run();
            return "returns";
        });
    }

    static String describe(Throwable e) {
        if (e == null) return "no exception";
        if (e instanceof ExecutionException) return describe(e.getCause());
        String text = e.getClass().getSimpleName() + "(" + e.getMessage() + ")";
        return e.getCause() == null ? text : text + " <- " + describe(e.getCause());
    }

    static List<String> sorted(Collection<?> items) {
        List<String> texts = new ArrayList<>();
        for (Object item : items) texts.add(String.valueOf(item));
        Collections.sort(texts);
        return texts;
    }

    // ---- faults and time ----

    static void begin(String fault) {
        print("begin " + fault);
        sleep(FAULT_MS);
    }

    static void end(String fault) {
        print("end " + fault);
        sleep(FAULT_MS);
    }

    static Duration ms(long millis) { return Duration.ofMillis(millis); }

    static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    static void later(long millis, Runnable action) {
        new Thread(() -> {
            sleep(millis);
            action.run();
        }).start();
    }

    /** Repeats `step` until the condition holds. */
    static void until(Callable<Boolean> condition, Action step) throws Exception {
        long deadline = System.currentTimeMillis() + PATIENCE_MS;
        while (!condition.call()) {
            if (System.currentTimeMillis() > deadline) throw new IllegalStateException("waited in vain");
            step.run();
        }
    }

    static void until(Callable<Boolean> condition) throws Exception { until(condition, () -> sleep(50)); }

    static void interruptBefore(String label, Action call) {
        title(label + " in an interrupted thread");
        Thread.currentThread().interrupt();
        attempt(label, call);
        print("interrupted: " + Thread.interrupted());
    }

    static void interruptDuring(String label, Action call) throws Exception {
        title(label + " is interrupted");
        var caller = new Thread(() -> {
            attempt(label, call);
            print("interrupted: " + Thread.interrupted());
        });
        caller.start();
        sleep(400);
        caller.interrupt();
        caller.join();
    }

    // ---- clients ----

    /** A null value removes a key that an earlier pair has set. */
    static Map<String, Object> config(List<Object> defaults, Object... pairs) {
        List<Object> all = new ArrayList<>(defaults);
        all.addAll(Arrays.asList(pairs));

        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", System.getProperty("bootstrap.servers", "localhost:9092"));
        for (int i = 0; i < all.size(); i += 2) config.put((String) all.get(i), all.get(i + 1));
        config.values().removeIf(value -> value == null);
        return config;
    }

    static Admin admin() {
        if (admin == null) admin = Admin.create(config(List.of()));
        return admin;
    }

    static KafkaProducer<String, String> producer(Object... pairs) {
        return new KafkaProducer<>(config(List.of(), pairs), new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(Object... pairs) {
        List<Object> defaults = new ArrayList<>(List.of("group.id", name, "group.protocol", Variant.protocol));
        defaults.addAll(List.of("auto.offset.reset", "earliest", "enable.auto.commit", false, "fetch.max.wait.ms", 100));
        if (Variant.protocol.equals("classic")) defaults.addAll(List.of("heartbeat.interval.ms", 500));
        return new KafkaConsumer<>(config(defaults, pairs), new StringDeserializer(), new StringDeserializer());
    }

    static KafkaShareConsumer<String, String> shareConsumer(Object... pairs) {
        List<Object> defaults = List.of("group.id", name, "fetch.max.wait.ms", 100);
        return new KafkaShareConsumer<>(config(defaults, pairs), new StringDeserializer(), new StringDeserializer());
    }

    /** A share consumer that acknowledges explicitly, in a group that starts at the first record. */
    static KafkaShareConsumer<String, String> explicitMember(Object... pairs) throws Exception {
        List<Object> all = new ArrayList<>(List.of("share.acknowledgement.mode", "explicit"));
        all.addAll(Arrays.asList(pairs));
        return member(all.toArray());
    }

    /** A share consumer that has subscribed, in a group that starts at the first record. */
    static KafkaShareConsumer<String, String> member(Object... pairs) throws Exception {
        setGroupConfig("share.auto.offset.reset", "earliest");
        var consumer = shareConsumer(pairs);
        consumer.subscribe(List.of(name));
        return consumer;
    }

    // ---- topics and records ----

    static TopicPartition partition(int index) { return new TopicPartition(name, index); }

    static Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
        return Map.of(partition(0), new OffsetAndMetadata(offset));
    }

    static boolean exists(String topic) throws Exception { return admin().listTopics().names().get().contains(topic); }

    static void createTopic(String topic, int partitions, String... pairs) throws Exception {
        Map<String, String> settings = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) settings.put(pairs[i], pairs[i + 1]);
        admin().createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings))).all().get();
        until(() -> exists(topic));
    }

    static void deleteTopic(String topic) throws Exception {
        admin().deleteTopics(List.of(topic)).all().get();
        until(() -> !exists(topic));
    }

    static void setGroupConfig(String key, String value) throws Exception {
        var group = new ConfigResource(ConfigResource.Type.GROUP, name);
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin().incrementalAlterConfigs(Map.of(group, List.of(change))).all().get();
        until(() -> value.equals(admin().describeConfigs(List.of(group)).all().get().get(group).get(key).value()));
    }

    /** Writes the values as one batch. */
    static void write(TopicPartition to, String... values) throws Exception {
        try (var producer = producer("linger.ms", 5000, "enable.idempotence", false)) {
            for (String value : values) producer.send(new ProducerRecord<>(to.topic(), to.partition(), null, value));
        }
    }

    static void write(String... values) throws Exception { write(partition(0), values); }

    static String text(ConsumerRecord<String, String> record) { return record.value() + "@" + record.offset(); }

    /** Polls until it has at least this many records. */
    static List<String> read(Consumer<String, String> consumer, int count) throws Exception {
        List<String> records = new ArrayList<>();
        until(() -> records.size() >= count, () -> consumer.poll(ms(100)).forEach(record -> records.add(text(record))));
        return records;
    }

    /** Polls for this long, and returns what it has received. */
    static List<String> pollFor(Consumer<String, String> consumer, long millis) throws Exception {
        List<String> records = new ArrayList<>();
        long end = System.currentTimeMillis() + millis;
        until(() -> System.currentTimeMillis() >= end, () -> consumer.poll(ms(100)).forEach(record -> records.add(text(record))));
        return records;
    }

    /** Polls until one poll returns records, and prints them with their delivery counts. */
    static List<ConsumerRecord<String, String>> receive(ShareConsumer<String, String> consumer) throws Exception {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        until(() -> !records.isEmpty(), () -> consumer.poll(ms(100)).forEach(records::add));
        print(records.stream().map(record -> text(record) + "#" + record.deliveryCount().get()).toList());
        return records;
    }

    /** Polls for a second, and prints how many records it has received. */
    static void receiveNothing(ShareConsumer<String, String> consumer) {
        int count = 0;
        for (int i = 0; i < 10; i++) count += consumer.poll(ms(100)).count();
        print(count + " more");
    }

    /** Commits the acknowledgements, and prints the result for each partition. */
    static void commit(ShareConsumer<String, String> consumer) {
        show("commitSync", () -> {
            List<String> results = new ArrayList<>();
            consumer.commitSync().forEach((part, e) -> results.add(part.topicPartition() + " " + describe(e.orElse(null))));
            return sorted(results);
        });
    }

    /** Polls until it has this many partitions. */
    static List<String> own(Consumer<String, String> consumer, int count) throws Exception {
        until(() -> consumer.assignment().size() == count, () -> consumer.poll(ms(100)));
        return sorted(consumer.assignment());
    }

    /** All records of partition 0. */
    static List<String> log(String isolation) throws Exception {
        try (var consumer = consumer("group.id", null, "isolation.level", isolation)) {
            consumer.assign(List.of(partition(0)));
            long end = consumer.endOffsets(List.of(partition(0))).get(partition(0));

            List<String> records = new ArrayList<>();
            until(() -> consumer.position(partition(0)) >= end, () -> consumer.poll(ms(100)).forEach(record -> records.add(text(record))));
            return records;
        }
    }

    /** The group's offset for partition 0. */
    static OffsetAndMetadata stored() throws Exception {
        return admin().listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get().get(partition(0));
    }

    /** Prints each call that has partitions. Whether the others happen depends on timing. */
    static class Listener implements ConsumerRebalanceListener {
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) { report("assigned", partitions); }
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) { report("revoked", partitions); }
        public void onPartitionsLost(Collection<TopicPartition> partitions) { report("lost", partitions); }

        private void report(String event, Collection<TopicPartition> partitions) {
            if (partitions.isEmpty()) return;
            print(event + " " + sorted(partitions));
            on(event);
        }

        void on(String event) {}
    }

    /** Ends the program, whatever clients are still open. */
    static void exit() { System.exit(0); }
}
