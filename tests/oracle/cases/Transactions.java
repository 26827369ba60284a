// Transactions on a healthy broker: what readers see, epochs, fencing and misuse.
/*
kind = "producer"
cluster.config = { "transaction.abort.timed.out.transaction.cleanup.interval.ms" = 200 }
*/
class Transactions extends Case {
    static ProducerRecord<String, String> record(String value) { return new ProducerRecord<>(name, 0, null, value); }

    static KafkaProducer<String, String> initialized(String id, Object... pairs) {
        var settings = config(List.of("transactional.id", id), pairs);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    static KafkaProducer<String, String> begun(String id, Object... pairs) {
        var producer = initialized(id, pairs);
        producer.beginTransaction();
        return producer;
    }

    static KafkaConsumer<String, String> committedReader() {
        var consumer = consumer("isolation.level", "read_committed");
        consumer.assign(List.of(partition(0)));
        return consumer;
    }

    static ConsumerGroupMetadata emptyGroup() {
        try (var consumer = consumer()) {
            return consumer.groupMetadata();
        }
    }

    /** The transaction's state and epoch, once its markers are written. */
    static String state() throws Exception {
        until(() -> !described().state().toString().startsWith("Prepare"));
        return described().state() + " at epoch " + described().producerEpoch();
    }

    static TransactionDescription described() throws Exception {
        return admin().describeTransactions(List.of(name)).description(name).get();
    }

    static void readers() {
        behaviour("an open transaction hides a later one that has committed", 1, () -> {
            try (var open = begun(name); var later = begun(name + "-b"); var consumer = committedReader()) {
                later.send(new ProducerRecord<>(name, 0, 1000L, null, "before")).get();
                open.send(new ProducerRecord<>(name, 0, 2000L, null, "open")).get();
                later.send(new ProducerRecord<>(name, 0, 3000L, null, "after")).get();
                later.commitTransaction();
                print(read(consumer, 1) + " " + pollFor(consumer, 500) + " " + consumer.currentLag(partition(0)));
                for (long time : new long[] {1000, 3000}) print(consumer.offsetsForTimes(Map.of(partition(0), time)));

                consumer.seekToEnd(List.of());
                print(consumer.position(partition(0)));

                open.abortTransaction();
                print(read(consumer, 1) + " " + consumer.position(partition(0)));
            }
        });
        behaviour("a waiting fetch skips an aborted transaction", 1, () -> {
            try (var producer = begun(name);
                 var consumer = consumer("isolation.level", "read_committed", "fetch.min.bytes", 100_000, "fetch.max.wait.ms", 1000)) {
                consumer.assign(List.of(partition(0)));
                pollFor(consumer, 300);

                producer.send(record("aborted")).get();
                producer.abortTransaction();
                producer.beginTransaction();
                producer.send(record("committed"));
                producer.commitTransaction();
                print(read(consumer, 1));
            }
        });
        behaviour("a reader starts inside an aborted transaction", 1, () -> {
            try (var producer = begun(name); var consumer = committedReader()) {
                for (String value : List.of("a", "b", "c")) producer.send(record(value)).get();
                producer.abortTransaction();
                state();
                write("plain");

                consumer.seek(partition(0), 1);
                print(read(consumer, 1));

                admin().deleteRecords(Map.of(partition(0), RecordsToDelete.beforeOffset(2))).all().get();
                print(log("read_committed") + " " + log("read_uncommitted"));
            }
        });
        behaviour("each partition of a transaction gets one marker", 4, () -> {
            try (var producer = begun(name, "max.in.flight.requests.per.connection", 1); var consumer = consumer()) {
                for (int index : new int[] {0, 1, 1, 2}) producer.send(new ProducerRecord<>(name, index, null, "v"));
                producer.commitTransaction();

                print(state());
                print(sorted(consumer.endOffsets(List.of(partition(0), partition(1), partition(2), partition(3))).entrySet()));
            }
        });
    }

    static void epochs() {
        behaviour("the epoch after empty and non-empty transactions", 1, () -> {
            try (var producer = begun(name)) {
                producer.commitTransaction();
                print("empty commit: " + state());

                producer.beginTransaction();
                producer.send(record("a"));
                producer.commitTransaction();
                print("commit: " + state());

                producer.beginTransaction();
                producer.abortTransaction();
                print("empty abort: " + state());

                producer.beginTransaction();
                producer.send(record("b")).get();
                producer.abortTransaction();
                print("abort: " + state());
            }
        });
        behaviour("an abort after the only send was refused", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "500");
            try (var producer = begun(name)) {
                show("send", () -> producer.send(record("x".repeat(1000))).get());
                attempt("abort", () -> producer.abortTransaction());
                print(state() + " " + log("read_uncommitted"));
            }
        });
        behaviour("a successor aborts the transaction of a closed producer", 1, () -> {
            try (var producer = begun(name)) {
                producer.send(record("a")).get();
            }
            print(state());

            try (var successor = begun(name)) {
                print(state());
                successor.send(record("b"));
                successor.commitTransaction();
                print(state() + " " + log("read_committed"));
            }
        });
        behaviour("a send after the transaction has timed out", 1, () -> {
            try (var producer = begun(name, "transaction.timeout.ms", 1000)) {
                producer.send(record("a")).get();
                until(() -> described().state() == TransactionState.COMPLETE_ABORT);

                show("send", () -> producer.send(record("b")).get());
                attempt("abort", () -> producer.abortTransaction());
                print(state() + " " + log("read_uncommitted"));
            }
        });
    }

    static void fencing() {
        behaviour("a fenced producer sends offsets", 1, () -> {
            try (var old = begun(name)) {
                old.send(record("a")).get();
                initialized(name).close();

                attempt("sendOffsets", () -> old.sendOffsetsToTransaction(offset(1), emptyGroup()));
                attempt("commit", () -> old.commitTransaction());
                attempt("abort", () -> old.abortTransaction());
                print(stored());
            }
        });
        behaviour("a producer that was fenced between transactions sends to a new partition", 2, () -> {
            try (var old = begun(name)) {
                old.send(record("a"));
                old.commitTransaction();
                initialized(name).close();

                attempt("begin", () -> old.beginTransaction());
                show("send", () -> old.send(new ProducerRecord<>(name, 1, null, "b")).get());
                show("next send", () -> old.send(record("c")).get());
                attempt("abort", () -> old.abortTransaction());
            }
        });
        behaviour("a fenced producer ends an empty transaction, and initializes again", 1, () -> {
            try (var old = begun(name)) {
                initialized(name).close();

                attempt("commit", () -> old.commitTransaction());
                attempt("init", () -> old.initTransactions());
            }
        });
    }

    static void offsets() {
        behaviour("offsets keep their metadata and epoch, and an abort discards them", 1, () -> {
            try (var producer = begun(name); var consumer = consumer()) {
                producer.sendOffsetsToTransaction(Map.of(partition(0), new OffsetAndMetadata(5, Optional.of(0), "note")), emptyGroup());
                producer.commitTransaction();
                print(consumer.committed(Set.of(partition(0))));

                producer.beginTransaction();
                producer.sendOffsetsToTransaction(offset(9), emptyGroup());
                print(stored());
                producer.abortTransaction();
                print(consumer.committed(Set.of(partition(0))));
            }
        });
        behaviour("a plain commit overtakes the offset of an open transaction", 1, () -> {
            try (var producer = begun(name); var consumer = consumer()) {
                producer.sendOffsetsToTransaction(offset(5), emptyGroup());
                consumer.commitSync(offset(2));
                producer.commitTransaction();
                print(consumer.committed(Set.of(partition(0))));
            }
        });
        behaviour("offsets with too much metadata", 1, () -> {
            var large = Map.of(partition(0), new OffsetAndMetadata(1, "x".repeat(5000)));
            try (var producer = begun(name)) {
                attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(large, emptyGroup()));
                attempt("commit", () -> producer.commitTransaction());
                attempt("abort", () -> producer.abortTransaction());
            }
        });
        behaviour("offsets for a topic that does not exist", 0, () -> {
            var producer = begun(name, "max.block.ms", 1500);
            attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), emptyGroup()));
            attempt("commit", () -> producer.commitTransaction());
            attempt("abort", () -> producer.abortTransaction());
            producer.close(ms(0));
        });
        for (String protocol : List.of("classic", "consumer")) {
            Object[] settings = {"group.protocol", protocol, "heartbeat.interval.ms", protocol.equals("classic") ? 500 : null};

            behaviour("a " + protocol + " member copies records, and repeats them after an abort", 1, () -> {
                write("a", "b");
                createTopic(name + "-b", 1);
                try (var producer = initialized(name); var consumer = consumer(settings)) {
                    consumer.subscribe(List.of(name));
                    for (boolean commits : new boolean[] {false, true}) {
                        var records = consumer.poll(ms(PATIENCE_MS));
                        producer.beginTransaction();
                        for (var record : records) print(producer.send(new ProducerRecord<>(name + "-b", record.value())).get());
                        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());

                        if (commits) producer.commitTransaction();
                        else producer.abortTransaction();
                        print(consumer.committed(Set.of(partition(0))));
                        consumer.seekToBeginning(List.of());
                    }
                }
            });
            behaviour("a " + protocol + " member's offsets have the metadata from before a rebalance", 1, () -> {
                createTopic(name + "-b", 1);
                try (var producer = begun(name); var consumer = consumer(settings)) {
                    consumer.subscribe(List.of(name));
                    own(consumer, 1);
                    var stale = consumer.groupMetadata();
                    consumer.subscribe(List.of(name, name + "-b"));
                    own(consumer, 2);

                    attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), stale));
                    attempt("commit", () -> producer.commitTransaction());
                }
            });
        }
    }

    static void misuse() {
        behaviour("transactional calls without a transactional.id", 1, () -> {
            try (var producer = producer()) {
                attempt("init", () -> producer.initTransactions());
                attempt("begin", () -> producer.beginTransaction());
                attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), emptyGroup()));
                attempt("commit", () -> producer.commitTransaction());
            }
            try (var producer = producer("enable.idempotence", false)) {
                attempt("init without idempotence", () -> producer.initTransactions());
            }
        });
        behaviour("offsets and records between transactions", 1, () -> {
            var producer = begun(name);
            attempt("no group", () -> producer.sendOffsetsToTransaction(offset(1), null));
            producer.commitTransaction();

            attempt("no offsets", () -> producer.sendOffsetsToTransaction(Map.of(), emptyGroup()));
            attempt("offsets", () -> producer.sendOffsetsToTransaction(offset(1), emptyGroup()));
            show("send", () -> producer.send(record("a")).get());
            attempt("begin", () -> producer.beginTransaction());
            producer.close(ms(0));
        });
        behaviour("a record that the producer refuses fails the transaction", 1, () -> {
            try (var producer = initialized(name, "max.request.size", 500, "max.block.ms", 1000)) {
                for (var refused : List.of(record("x".repeat(1000)), new ProducerRecord<>(name, 3, "k", "a"))) {
                    producer.beginTransaction();
                    show("send", () -> producer.send(refused).get());
                    attempt("commit", () -> producer.commitTransaction());
                    attempt("abort", () -> producer.abortTransaction());
                }
            }
        });
        behaviour("a commit flushes a record that the broker refuses", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "500");
            try (var producer = begun(name, "linger.ms", 60_000)) {
                producer.send(record("x".repeat(1000)), (metadata, e) -> print("callback " + describe(e)));
                attempt("commit", () -> producer.commitTransaction());
                attempt("commit again", () -> producer.commitTransaction());
                attempt("abort", () -> producer.abortTransaction());
            }
        });
        behaviour("a topic is deleted during a transaction", 1, () -> {
            try (var producer = begun(name)) {
                producer.send(record("a")).get();
                deleteTopic(name);
                attempt("commit", () -> producer.commitTransaction());
                print(state());
            }
        });
        behaviour("close with an empty open transaction waits for request.timeout.ms", 1, () -> {
            var producer = begun(name, "request.timeout.ms", 2000);
            sleep(500);

            long start = System.currentTimeMillis();
            producer.close();
            print("waited: " + (System.currentTimeMillis() - start > 1000));
        });
        behaviour("settings that conflict with idempotence", 0, () -> {
            Object[][] settings = {
                {"transactional.id", name, "enable.idempotence", false},
                {"transactional.id", name, "acks", "1"},
                {"transactional.id", ""},
                {"enable.idempotence", true, "retries", 0},
                {"max.in.flight.requests.per.connection", 6},
                {"delivery.timeout.ms", 1000},
            };
            for (var pairs : settings) attempt(Arrays.toString(pairs), () -> producer(pairs).close());
        });
    }

    public static void main(String[] args) {
        readers();
        epochs();
        fencing();
        offsets();
        misuse();
        exit();
    }
}
