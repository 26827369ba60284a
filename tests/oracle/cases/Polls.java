// What a poll returns, with interceptors, deserializers, fetch limits and listeners that intervene.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
*/
class Polls extends Case {
    /** Drops the records with the value "drop", and prints its calls. */
    public static class Filtering implements ConsumerInterceptor<String, String> {
        public void configure(Map<String, ?> config) { print("configure " + config.get("group.id")); }

        public ConsumerRecords<String, String> onConsume(ConsumerRecords<String, String> records) {
            print("onConsume " + records.count());
            List<ConsumerRecord<String, String>> kept = new ArrayList<>();
            for (var record : records) if (!record.value().equals("drop")) kept.add(record);
            return new ConsumerRecords<>(Map.of(partition(0), kept), records.nextOffsets());
        }

        public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) { print("onCommit " + offsets); }

        public void close() { print("interceptor closed"); }
    }

    /** Refuses the value "bad", and puts the header "prefix" before any other value. */
    static class Strict implements Deserializer<String> {
        public String deserialize(String topic, byte[] data) { return new String(data); }

        public String deserialize(String topic, Headers headers, byte[] data) {
            String value = deserialize(topic, data);
            if (value.equals("bad")) throw new IllegalArgumentException("mine");

            var prefix = headers.lastHeader("prefix");
            return prefix == null ? value : new String(prefix.value()) + value;
        }

        public void close() { print("deserializer closed"); }
    }

    static KafkaConsumer<String, String> assigned(Object... pairs) {
        var consumer = consumer(pairs);
        consumer.assign(List.of(partition(0)));
        return consumer;
    }

    static KafkaConsumer<String, String> strict() {
        var settings = config(List.of("group.protocol", Variant.protocol, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 100));
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new Strict());
        consumer.assign(List.of(partition(0)));
        return consumer;
    }

    static Listener whenAssigned(Runnable action) {
        return new Listener() {
            void on(String event) { if (event.equals("assigned")) action.run(); }
        };
    }

    static void plugins() {
        behaviour("an interceptor filters records, and sees each commit", 1, () -> {
            write("a", "drop", "b");
            try (var consumer = assigned("interceptor.classes", List.of(Filtering.class))) {
                print(read(consumer, 2));
                consumer.commitSync();

                consumer.commitAsync(offset(1), (offsets, e) -> print("callback " + describe(e)));
                pollFor(consumer, 500);
                attempt("failed commit", () -> consumer.commitSync(Map.of(partition(0), new OffsetAndMetadata(2, "x".repeat(5000)))));
            }
        });
        behaviour("an interceptor sees the automatic commits of a rebalance and of close", 1, () -> {
            createTopic(name + "-b", 1);
            write("a");
            var next = new TopicPartition(name + "-b", 0);
            try (var consumer = consumer("interceptor.classes", List.of(Filtering.class), "enable.auto.commit", true,
                    "auto.commit.interval.ms", 60_000)) {
                consumer.subscribe(List.of(name), new Listener());
                read(consumer, 1);

                consumer.subscribe(List.of(name + "-b"), new Listener());
                until(() -> consumer.assignment().contains(next), () -> consumer.poll(ms(100)));
                consumer.seek(next, 0);
            }
        });
        behaviour("a deserializer reads the headers", 1, () -> {
            var sent = new ProducerRecord<String, String>(name, "a");
            sent.headers().add("prefix", "1".getBytes()).add("empty", null).add("prefix", "2".getBytes());
            try (var producer = producer()) {
                producer.send(sent);
            }

            try (var consumer = strict()) {
                for (var record : consumer.poll(ms(PATIENCE_MS))) {
                    print(text(record) + " " + record.headers() + " " + record.leaderEpoch() + " " + record.deliveryCount());
                    attempt("add", () -> record.headers().add("late", null));
                }
            }
        });
        behaviour("a record that cannot be deserialized blocks its partition until a seek", 1, () -> {
            write("a", "bad", "c");
            try (var consumer = strict()) {
                print(read(consumer, 1));
                show("poll", () -> read(consumer, 1));
                try {
                    read(consumer, 1);
                } catch (RecordDeserializationException e) {
                    print(e.origin() + " " + e.offset() + " " + e.keyBuffer() + " " + e.valueBuffer().remaining());
                    print(consumer.position(e.topicPartition()));
                    consumer.seek(e.topicPartition(), e.offset() + 1);
                }
                print(read(consumer, 1));
            }
        });
    }

    static void fetches() {
        behaviour("a large batch after a small one needs its own fetch", 1, () -> {
            write("a");
            write("x".repeat(1000));
            write("c");
            for (String limit : List.of("fetch.max.bytes", "max.partition.fetch.bytes"))
                try (var consumer = assigned(limit, 500)) {
                    for (int i = 0; i < 3; i++) print(limit + " " + consumer.poll(ms(PATIENCE_MS)).nextOffsets());
                }
        });
        behaviour("a small fetch limit still serves each partition", 3, () -> {
            for (int round = 0; round < 2; round++)
                for (int i = 0; i < 3; i++) write(partition(i), "x".repeat(200));

            try (var consumer = consumer("fetch.max.bytes", 100)) {
                consumer.assign(List.of(partition(0), partition(1), partition(2)));
                for (int i = 0; i < 3; i++) consumer.seek(partition(i), 0);

                List<Long> offsets = new ArrayList<>();
                until(() -> offsets.size() == 6, () -> consumer.poll(ms(100)).forEach(record -> offsets.add(record.offset())));
                print(offsets);
            }
        });
        behaviour("fetch.min.bytes delays a small fetch", 1, () -> {
            write("a");
            try (var consumer = assigned("fetch.min.bytes", 10_000, "fetch.max.wait.ms", 1500)) {
                consumer.position(partition(0));
                print(pollFor(consumer, 700) + " " + read(consumer, 1));
            }
        });
        behaviour("close waits for a pending fetch only until its timeout", 1, () -> {
            for (long timeout : new long[] {30_000, 200}) {
                var consumer = assigned("fetch.max.wait.ms", 2500);
                consumer.position(partition(0));
                write("a");
                pollFor(consumer, 500);

                long start = System.currentTimeMillis();
                consumer.close(CloseOptions.timeout(ms(timeout)));
                print(timeout + " waited: " + (System.currentTimeMillis() - start > 1200));
            }
        });
        behaviour("a seek into a compressed batch", 1, () -> {
            try (var producer = producer("compression.type", "lz4", "linger.ms", 5000)) {
                for (long i = 0; i < 4; i++) producer.send(new ProducerRecord<>(name, 0, 1000 * i, null, "v" + i));
            }

            try (var consumer = assigned("max.poll.records", 1)) {
                consumer.seek(partition(0), 2);
                print(read(consumer, 1));
                consumer.seek(partition(0), 1);
                print(read(consumer, 1) + " " + consumer.offsetsForTimes(Map.of(partition(0), 1500L)));
            }
        });
        behaviour("a reset by duration skips older records", 1, () -> {
            try (var producer = producer()) {
                for (long hours : new long[] {3, 2, 0})
                    producer.send(new ProducerRecord<>(name, 0, System.currentTimeMillis() - hours * 3_600_000, null, hours + " h"));
            }

            try (var consumer = assigned("auto.offset.reset", "by_duration:PT2H30M")) {
                print(read(consumer, 2));
            }
        });
        behaviour("polls without a timeout report a missing offset", 2, () -> {
            try (var consumer = consumer("auto.offset.reset", "none")) {
                consumer.commitSync(offset(0));
                consumer.subscribe(List.of(name));
                try {
                    until(() -> !consumer.poll(ms(0)).isEmpty());
                } catch (NoOffsetForPartitionException e) {
                    print(describe(e) + " " + e.partitions());
                }

                consumer.seekToEnd(List.of(partition(1)));
                print(consumer.position(partition(0)) + " " + consumer.position(partition(1)));
            }
        });
        behaviour("a poll that passes only markers and aborted records advances the position", 1, () -> {
            try (var producer = producer("transactional.id", name)) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(name, "aborted")).get();
                producer.abortTransaction();
            }
            sleep(500);

            try (var consumer = assigned("isolation.level", "read_committed")) {
                long start = System.currentTimeMillis();
                var records = consumer.poll(ms(4000));
                print("returned early: " + (System.currentTimeMillis() - start < 3000));
                print(records.count() + " " + records.nextOffsets() + " " + consumer.position(partition(0)));
            }
        });
        behaviour("currentLag before the first fetch, and while paused", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned()) {
                consumer.seek(partition(0), 1);
                consumer.pause(List.of(partition(0)));
                print(consumer.currentLag(partition(0)));

                pollFor(consumer, 700);
                print(consumer.currentLag(partition(0)));
            }
        });
    }

    static void listeners() {
        behaviour("onPartitionsAssigned seeks and pauses", 1, () -> {
            write("a", "b", "c");
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), whenAssigned(() -> {
                    consumer.seek(partition(0), 1);
                    consumer.pause(List.of(partition(0)));
                }));
                own(consumer, 1);
                print(pollFor(consumer, 500) + " " + consumer.paused());

                consumer.resume(consumer.paused());
                print(read(consumer, 2));
            }
        });
        behaviour("onPartitionsAssigned always throws", 1, () -> {
            write("a");
            Set<String> results = new TreeSet<>();
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), new ConsumerRebalanceListener() {
                    public void onPartitionsAssigned(Collection<TopicPartition> partitions) { throw new IllegalArgumentException("mine"); }
                    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
                });
                for (int i = 0; i < 20; i++)
                    try {
                        consumer.poll(ms(100)).forEach(record -> results.add(text(record)));
                    } catch (KafkaException e) {
                        results.add(describe(e));
                    }
            }
            print(results);
        });
        behaviour("onPartitionsAssigned outlasts max.poll.interval.ms", 1, () -> {
            write("a");
            var calls = new AtomicInteger();
            try (var consumer = consumer("max.poll.interval.ms", 1500)) {
                consumer.subscribe(List.of(name), whenAssigned(() -> { if (calls.incrementAndGet() == 1) sleep(3000); }));
                until(() -> calls.get() == 2, () -> consumer.poll(ms(100)));
            }
        });
        behaviour("onPartitionsAssigned is woken up", 1, () -> {
            write("a");
            var calls = new AtomicInteger();
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), whenAssigned(() -> {
                    if (calls.incrementAndGet() == 1) consumer.wakeup();
                    print(consumer.committed(Set.of(partition(0))));
                }));
                show("poll", () -> read(consumer, 1));
                show("next poll", () -> read(consumer, 1));
            }
        });
        behaviour("onPartitionsAssigned unsubscribes", 1, () -> {
            write("a");
            try (var consumer = consumer("default.api.timeout.ms", 2000)) {
                consumer.subscribe(List.of(name), whenAssigned(() -> attempt("unsubscribe", () -> consumer.unsubscribe())));
                show("poll", () -> pollFor(consumer, 3000));
                print(consumer.assignment() + " " + consumer.subscription());
            }
        });
        behaviour("onPartitionsRevoked looks up offsets, and tries to assign", 1, () -> {
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name), new Listener() {
                    void on(String event) {
                        if (!event.equals("revoked")) return;
                        show("beginningOffsets", () -> consumer.beginningOffsets(List.of(partition(0))));
                        attempt("assign", () -> consumer.assign(List.of(partition(0))));
                        show("paused", () -> consumer.paused());
                    }
                });
                own(consumer, 1);
                consumer.pause(List.of(partition(0)));
            }
        });
    }

    static void misuse() {
        behaviour("null and negative arguments", 1, () -> {
            try (var consumer = assigned()) {
                show("poll", () -> consumer.poll(ms(-1)));
                attempt("seek", () -> consumer.seek(partition(0), -1));
                attempt("seekToEnd", () -> consumer.seekToEnd(null));
                attempt("assign null", () -> consumer.assign(null));
                attempt("assign a blank topic", () -> consumer.assign(List.of(new TopicPartition(" ", 0))));
                attempt("subscribe to null", () -> consumer.subscribe((List<String>) null));
                attempt("null listener", () -> consumer.subscribe(List.of(name), null));
                attempt("empty pattern", () -> consumer.subscribe(Pattern.compile("")));
                attempt("commit", () -> consumer.commitSync(offset(-1)));
                attempt("close", () -> consumer.close(CloseOptions.timeout(ms(-1))));
            }
        });
        behaviour("a second thread calls during a poll", 1, () -> {
            try (var consumer = assigned()) {
                later(300, () -> {
                    try {
                        consumer.assignment();
                    } catch (ConcurrentModificationException e) {
                        print(e.getMessage().replaceAll("\\d+", "N"));
                    }
                    consumer.wakeup();
                });
                show("poll", () -> consumer.poll(ms(PATIENCE_MS)));
            }
        });
        behaviour("a consumer without a group subscribes", 1, () -> {
            try (var consumer = consumer("group.id", null)) {
                attempt("subscribe", () -> consumer.subscribe(List.of(name)));
                attempt("enforceRebalance", () -> consumer.enforceRebalance());
                attempt("unsubscribe", () -> consumer.unsubscribe());
            }
        });
        behaviour("a seek beyond the end discards the records that were fetched before it", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned("max.poll.records", 1, "auto.offset.reset", "none")) {
                consumer.seek(partition(0), 0);
                print(read(consumer, 1));

                consumer.seek(partition(0), 9);
                try {
                    read(consumer, 1);
                } catch (OffsetOutOfRangeException e) {
                    print(e.offsetOutOfRangePartitions());
                }

                consumer.seekToBeginning(List.of());
                print(read(consumer, 1));
            }
        });
    }

    public static void main(String[] args) {
        plugins();
        fetches();
        listeners();
        misuse();
        exit();
    }
}
