// What a send stores and reports: timestamps, sizes, partitions, plugins and callbacks.
/*
kind = "producer"
*/
class Sends extends Case {
    static final long HOUR_MS = 3_600_000;

    /** Appends "!" to each value, and prints each acknowledgement. */
    public static class Marking implements ProducerInterceptor<String, String> {
        public void configure(Map<String, ?> config) { print("configure " + config.get("client.id")); }

        public ProducerRecord<String, String> onSend(ProducerRecord<String, String> record) {
            return new ProducerRecord<>(record.topic(), record.partition(), record.key(), record.value() + "!");
        }

        public void onAcknowledgement(RecordMetadata metadata, Exception e) {
            print("onAcknowledgement " + metadata + " " + classOf(e));
        }

        public void close() { print("interceptor closed"); }
    }

    /** Takes the partition from the value. */
    public static class ByValue implements Partitioner {
        public void configure(Map<String, ?> config) {}

        public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
            return Integer.parseInt((String) value);
        }

        public void close() { print("partitioner closed"); }
    }

    static String classOf(Exception e) { return e == null ? "no exception" : e.getClass().getSimpleName(); }

    static Callback printing(String label) { return (metadata, e) -> print(label + " " + metadata + " " + describe(e)); }

    static ProducerRecord<String, String> record(String value) { return new ProducerRecord<>(name, 0, null, value); }

    static ProducerRecord<String, String> recordAt(long timestamp) { return new ProducerRecord<>(name, 0, timestamp, null, "v"); }

    static List<ConsumerRecord<String, String>> readBack(int count) throws Exception {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = consumer("group.id", null)) {
            consumer.assign(List.of(partition(0)));
            until(() -> records.size() >= count, () -> consumer.poll(ms(100)).forEach(records::add));
        }
        return records;
    }

    /** The result of a send, without the clock's times. */
    static String outcome(Future<RecordMetadata> sent) {
        try {
            return sent.get().toString();
        } catch (Exception e) {
            return describe(e).replaceAll("\\d{13}", "TIME");
        }
    }

    static void contents() {
        behaviour("null and empty keys and values have different sizes", 1, () -> {
            try (var producer = producer()) {
                for (String text : Arrays.asList(null, "", "é")) {
                    var metadata = producer.send(new ProducerRecord<>(name, text, text)).get();
                    print(metadata + " " + metadata.serializedKeySize() + " " + metadata.serializedValueSize());
                }
            }

            for (var record : readBack(3)) print(record.key() + " " + text(record) + " " + record.serializedValueSize());
        });
        behaviour("each codec keeps values, headers and timestamps", 1, () -> {
            for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd"))
                try (var producer = producer("compression.type", codec, "linger.ms", 5000)) {
                    var first = new ProducerRecord<>(name, 0, 2000L, "k", codec.repeat(100));
                    first.headers().add("codec", codec.getBytes());
                    producer.send(first);
                    producer.send(recordAt(1000));
                }

            for (var record : readBack(10))
                print(record.value().length() + " " + record.timestampType() + " " + record.timestamp() + " " + record.headers());
        });
        behaviour("LogAppendTime replaces the timestamp, also in a compressed batch", 0, () -> {
            createTopic(name, 1, "message.timestamp.type", "LogAppendTime");
            List<Long> reported = new ArrayList<>();
            for (String codec : List.of("none", "gzip"))
                try (var producer = producer("compression.type", codec)) {
                    reported.add(producer.send(recordAt(1000)).get().timestamp());
                }

            for (var record : readBack(2))
                print(record.timestampType() + " " + (record.timestamp() > 1000) + " " + reported.contains(record.timestamp()));
        });
        behaviour("a timestamp outside the topic's limits fails its batch", 0, () -> {
            createTopic(name, 1, "message.timestamp.before.max.ms", "" + 2 * HOUR_MS, "message.timestamp.after.max.ms", "" + 2 * HOUR_MS);
            for (String codec : List.of("none", "gzip"))
                try (var producer = producer("compression.type", codec, "linger.ms", 5000)) {
                    for (int hours : new int[] {-3, -1, 1, 3}) {
                        var current = producer.send(record("now"));
                        var shifted = producer.send(recordAt(System.currentTimeMillis() + hours * HOUR_MS));
                        producer.flush();
                        print(hours + " h: " + outcome(shifted) + ", beside " + outcome(current));
                    }
                }
        });
        behaviour("headers are read-only after a send", 1, () -> {
            var record = record("a");
            try (var producer = producer()) {
                producer.send(record).get();
                attempt("add", () -> record.headers().add("late", null));
                attempt("remove", () -> record.headers().remove("late"));
                show("the same record again", () -> producer.send(record).get());
            }
        });
        behaviour("invalid arguments", 1, () -> {
            show("no topic", () -> new ProducerRecord<>(null, "a"));
            show("negative partition", () -> new ProducerRecord<>(name, -1, "k", "a"));
            show("negative timestamp", () -> recordAt(-1));

            try (var producer = producer("max.block.ms", 1000)) {
                show("empty topic", () -> producer.send(new ProducerRecord<>("", "a")).get());
                show("partitionsFor null", () -> producer.partitionsFor(null));
                show("partitionsFor an invalid name", () -> producer.partitionsFor("no such name"));
                attempt("negative timeout", () -> producer.close(ms(-1)));
            }
        });
    }

    static void sizes() {
        behaviour("batch.size=0 sends each record", 1, () -> {
            try (var producer = producer("batch.size", 0, "linger.ms", 60_000)) {
                for (String value : List.of("a", "b", "c")) producer.send(new ProducerRecord<>(name, value), printing(value));
            }
        });
        behaviour("the largest value that max.request.size allows", 1, () -> {
            try (var producer = producer("max.request.size", 1000)) {
                for (int length = 913; length <= 915; length++)
                    print(length + " " + outcome(producer.send(record("x".repeat(length)))));
            }
        });
        behaviour("the largest value that max.message.bytes allows", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "1000");
            try (var producer = producer()) {
                for (int length = 929; length <= 931; length++)
                    print(length + " " + outcome(producer.send(record("x".repeat(length)))));
            }
        });
        behaviour("a record that is too large, with acks=0 and acks=1", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "500");
            for (String acks : List.of("0", "1"))
                try (var producer = producer("acks", acks)) {
                    print(outcome(producer.send(record("x".repeat(1000)), printing("callback"))));
                }

            print(log("read_uncommitted"));
        });
        behaviour("a batch that is too large for the topic is split", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "500");
            try (var producer = producer("linger.ms", 200)) {
                for (int i = 0; i < 4; i++) producer.send(record("x".repeat(300)), printing("callback " + i));
                producer.flush();
                print("flushed");
            }
        });
        behaviour("compression helps with the topic's limit, but not with the producer's", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "500");
            try (var producer = producer("compression.type", "gzip", "max.request.size", 5000)) {
                for (int length : new int[] {4000, 6000}) print(outcome(producer.send(record("x".repeat(length)))));
            }
        });
        behaviour("a record is larger than buffer.memory", 1, () -> {
            try (var producer = producer("buffer.memory", 1000, "batch.size", 100)) {
                print(outcome(producer.send(record("x".repeat(2000)), printing("callback"))));
            }
        });
        behaviour("batch.size is larger than buffer.memory", 1, () -> {
            try (var producer = producer("buffer.memory", 1000)) {
                show("send", () -> outcome(producer.send(record("a"), printing("callback"))));
            }
        });
        behaviour("max.block.ms=0 fails without metadata, and with a full buffer", 2, () -> {
            try (var producer = producer("max.block.ms", 0, "linger.ms", 60_000, "batch.size", 1000, "buffer.memory", 1500)) {
                print(outcome(producer.send(record("a"))));

                until(() -> !producer.send(record("b")).isDone());
                print(outcome(producer.send(new ProducerRecord<>(name, 1, null, "c"), printing("callback"))));
            }
        });
    }

    static void partitions() {
        behaviour("a send creates its topic", 0, () -> {
            try (var producer = producer()) {
                print(producer.send(record("a")).get() + " " + producer.partitionsFor(name));
            }
        });
        behaviour("a send to a partition before and after it is added", 1, () -> {
            var second = new ProducerRecord<>(name, 1, "k", "a");
            try (var producer = producer("max.block.ms", 1500)) {
                print(outcome(producer.send(second, printing("callback"))));

                admin().createPartitions(Map.of(name, NewPartitions.increaseTo(2))).all().get();
                print(outcome(producer.send(second)) + " " + producer.partitionsFor(name).size());
            }
        });
        behaviour("a send to an internal topic", 1, () -> {
            try (var consumer = consumer(); var producer = producer()) {
                consumer.commitSync(offset(1));
                print(outcome(producer.send(new ProducerRecord<>("__consumer_offsets", "k", "a"))));
                print(outcome(producer.send(record("b"))));
            }
        });
        behaviour("a topic is created again between two sends", 1, () -> {
            try (var producer = producer()) {
                print(outcome(producer.send(record("a"))));

                deleteTopic(name);
                createTopic(name, 1);
                print(outcome(producer.send(record("b"))) + " " + log("read_uncommitted"));
            }
        });
    }

    static void plugins() {
        behaviour("a partitioner returns an invalid partition, or throws", 2, () -> {
            try (var producer = producer("partitioner.class", ByValue.class, "request.timeout.ms", 1000, "delivery.timeout.ms", 1500)) {
                for (String value : List.of("1", "-1", "x", "2"))
                    show(value, () -> outcome(producer.send(new ProducerRecord<>(name, value))));
            }
        });
        behaviour("a serializer of the wrong type", 1, () -> {
            var settings = config(List.of("key.serializer", StringSerializer.class, "value.serializer", LongSerializer.class));
            try (var producer = new KafkaProducer<Object, Object>(settings)) {
                for (Object both : List.of("text", 1L))
                    try {
                        producer.send(new ProducerRecord<>(name, both, both), printing("callback"));
                    } catch (KafkaException e) {
                        print(classOf(e) + " " + e.getMessage() + " <- " + e.getCause().getClass().getSimpleName());
                    }
            }
        });
        behaviour("an interceptor sees each result before the callback", 1, () -> {
            var producer = producer("client.id", "marked", "interceptor.classes", List.of(Marking.class), "max.request.size", 500);
            producer.send(record("a"), printing("callback")).get();
            producer.send(record("x".repeat(1000)), printing("callback"));
            producer.send(new ProducerRecord<>("no such name", "b"), printing("callback"));
            producer.close();

            show("after close", () -> producer.send(record("c")));
            print(log("read_uncommitted"));
        });
    }

    static void completion() {
        behaviour("a future is incomplete until flush, and cannot be cancelled", 1, () -> {
            try (var producer = producer("linger.ms", 60_000)) {
                var sent = producer.send(record("a"));
                show("get", () -> sent.get(200, TimeUnit.MILLISECONDS));
                print(sent.cancel(true) + " " + sent.isCancelled() + " " + sent.isDone());

                producer.flush();
                print(sent.isDone() + " " + sent.get());
            }
        });
        behaviour("a callback sends the next record", 1, () -> {
            var done = new CountDownLatch(1);
            try (var producer = producer()) {
                producer.send(record("a"), (metadata, e) -> producer.send(record("b"), (next, failure) -> done.countDown()));
                done.await();
            }

            print(log("read_uncommitted"));
        });
        behaviour("close in a callback fails the records that the callback has sent", 1, () -> {
            for (long timeout : new long[] {0, 60_000}) {
                var producer = producer("linger.ms", 300);
                var done = new CountDownLatch(1);
                producer.send(record("a"), (metadata, e) -> {
                    producer.send(record("b"), (next, failure) -> {
                        print("second callback " + describe(failure));
                        done.countDown();
                    });
                    attempt("close", () -> producer.close(ms(timeout)));
                });
                done.await();
            }

            print(log("read_uncommitted"));
        });
        behaviour("calls after close", 1, () -> {
            var producer = producer("max.block.ms", 1000);
            producer.send(record("a")).get();
            producer.close();

            attempt("flush", () -> producer.flush());
            show("partitionsFor a known topic", () -> producer.partitionsFor(name).size());
            show("partitionsFor another topic", () -> producer.partitionsFor("other"));
            attempt("initTransactions", () -> producer.initTransactions());
            attempt("close", () -> producer.close());
        });
        behaviour("close ends a send that waits for metadata", 1, () -> {
            var producer = producer();
            later(1000, () -> producer.close(ms(0)));
            show("send", () -> producer.send(new ProducerRecord<>(name, 5, null, "a"), printing("callback")));
        });
    }

    public static void main(String[] args) {
        contents();
        sizes();
        partitions();
        plugins();
        completion();
        exit();
    }
}
