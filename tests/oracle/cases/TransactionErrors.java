// Which error a transactional producer reports after failed and misplaced calls, on a healthy broker.
/*
kind = "producer"
cluster.config = { "auto.create.topics.enable" = false }
*/
class TransactionErrors extends Case {
    /** A value above the topic's limit. */
    static final String LARGE = "x".repeat(1000);

    static void limitedTopic() throws Exception {
        createTopic(name, 2, "max.message.bytes", "500", "message.timestamp.after.max.ms", "3600000");
    }

    static KafkaProducer<String, String> initialized(Object... pairs) {
        var producer = new KafkaProducer<>(config(List.of("transactional.id", name), pairs), new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    static KafkaProducer<String, String> inTransaction(Object... pairs) {
        var producer = initialized(pairs);
        producer.beginTransaction();
        return producer;
    }

    static ProducerRecord<String, String> record(String value) { return new ProducerRecord<>(name, 0, null, value); }

    static ProducerRecord<String, String> farInFuture(int partition) {
        return new ProducerRecord<>(name, partition, Long.MAX_VALUE, null, "future");
    }

    /** The messages of these errors contain producer ids or times. */
    static String classes(Throwable e) {
        if (e == null) return "no exception";
        return e.getClass().getSimpleName() + (e.getCause() == null ? "" : " <- " + classes(e.getCause()));
    }

    static void attemptBriefly(String label, Action action) {
        try {
            action.run();
            print(label + ": returns");
        } catch (Exception e) {
            print(label + " throws " + classes(e));
        }
    }

    static void abortAndCommitNext(Producer<String, String> producer) throws Exception {
        attempt("abort", producer::abortTransaction);
        attempt("next transaction", () -> {
            producer.beginTransaction();
            producer.send(record("next"));
            producer.commitTransaction();
        });
        sleep(300);
        print(log("read_committed"));
    }

    public static void main(String[] args) {
        behaviour("a send after initTransactions, without a transaction", 1, () -> {
            var producer = initialized();
            attempt("send", () -> producer.send(record("outside"), (metadata, e) -> print("callback " + describe(e))));
            attempt("begin", producer::beginTransaction);
            show("send inside", () -> producer.send(record("inside")).get(3, TimeUnit.SECONDS));
            attempt("commit", producer::commitTransaction);
            sleep(300);
            print(log("read_uncommitted"));
            producer.close(ms(1000));
        });
        behaviour("a send between two transactions is followed by a flush", 1, () -> {
            var producer = inTransaction("delivery.timeout.ms", 2500, "request.timeout.ms", 2000);
            producer.send(record("inside"));
            producer.commitTransaction();
            attempt("send", () -> producer.send(record("outside"), (metadata, e) -> print("callback " + classes(e))));
            attempt("flush", producer::flush);
            print(log("read_uncommitted"));
            attemptBriefly("begin", producer::beginTransaction);
            producer.close(ms(1000));
        });
        behaviour("offsets without a transaction", 1, () -> {
            try (var producer = initialized(); var consumer = consumer()) {
                attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), consumer.groupMetadata()));
                attempt("no offsets", () -> producer.sendOffsetsToTransaction(Map.of(), consumer.groupMetadata()));
                attempt("no group", () -> producer.sendOffsetsToTransaction(offset(1), null));
                attempt("begin", producer::beginTransaction);
            }
        });
        behaviour("transactional calls without a transactional.id", 1, () -> {
            try (var producer = producer(); var consumer = consumer()) {
                attempt("init", producer::initTransactions);
                attempt("begin", producer::beginTransaction);
                attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), consumer.groupMetadata()));
                attempt("commit", producer::commitTransaction);
                attempt("abort", producer::abortTransaction);
            }
        });
        behaviour("a large record fails, then a timestamp", 0, () -> {
            limitedTopic();
            try (var producer = inTransaction("linger.ms", 60_000, "max.in.flight.requests.per.connection", 1)) {
                producer.send(record("first"));
                producer.flush();
                var large = producer.send(record(LARGE));
                var future = producer.send(farInFuture(1));
                producer.flush();
                attemptBriefly("large", large::get);
                attemptBriefly("timestamp", future::get);
                attemptBriefly("commit", producer::commitTransaction);
                abortAndCommitNext(producer);
            }
        });
        behaviour("the broker refuses a record, then the producer refuses one", 0, () -> {
            limitedTopic();
            try (var producer = inTransaction("max.request.size", 2000)) {
                attemptBriefly("timestamp", () -> producer.send(farInFuture(0)).get());
                attempt("large", () -> producer.send(record(LARGE.repeat(3))).get());
                attemptBriefly("commit", producer::commitTransaction);
                abortAndCommitNext(producer);
            }
        });
        behaviour("the producer refuses a large record, then an invalid topic", 1, () -> {
            try (var producer = inTransaction("max.request.size", 500)) {
                attempt("large", () -> producer.send(record(LARGE)).get());
                attempt("invalid", () -> producer.send(new ProducerRecord<>("no such name", "a")).get());
                attempt("commit", producer::commitTransaction);
                abortAndCommitNext(producer);
            }
        });
        behaviour("a send to a missing topic times out", 1, () -> {
            try (var producer = inTransaction("max.block.ms", 2000)) {
                producer.send(record("first")).get();
                attempt("missing", () -> producer.send(new ProducerRecord<>("missing", "a")).get());
                attempt("commit", producer::commitTransaction);
                abortAndCommitNext(producer);
            }
        });
        behaviour("a commit flushes a record that fails", 0, () -> {
            limitedTopic();
            try (var producer = inTransaction("linger.ms", 60_000)) {
                producer.send(record(LARGE), (metadata, e) -> print("callback " + describe(e)));
                attempt("commit", producer::commitTransaction);
                attempt("commit again", producer::commitTransaction);
                abortAndCommitNext(producer);
            }
        });
        behaviour("the batches in flight behind a refused one are still written", 0, () -> {
            limitedTopic();
            try (var producer = inTransaction("batch.size", 1)) {
                // The callback holds the sender thread, which then sends the three batches without waiting.
                var isHeld = new java.util.concurrent.CountDownLatch(1);
                producer.send(record("before"), (metadata, e) -> {
                    isHeld.countDown();
                    sleep(500);
                });
                isHeld.await();

                // A short record would fit into the spare bytes of the previous batch.
                Callback callback = (metadata, e) -> print("callback " + classes(e) + " " + metadata.offset());
                for (String value : List.of(LARGE, "y".repeat(100), "z".repeat(100))) producer.send(record(value), callback);
                attempt("commit", producer::commitTransaction);
                abortAndCommitNext(producer);
            }
        });
        behaviour("other calls after a failed send", 0, () -> {
            limitedTopic();
            try (var producer = inTransaction(); var consumer = consumer()) {
                attempt("send", () -> producer.send(record(LARGE)).get());
                attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), consumer.groupMetadata()));
                attempt("begin", producer::beginTransaction);
                attempt("init", producer::initTransactions);
                attempt("flush", producer::flush);
                abortAndCommitNext(producer);
            }
        });
        behaviour("offset metadata above the broker's limit", 1, () -> {
            try (var producer = inTransaction(); var consumer = consumer()) {
                var offsets = Map.of(partition(0), new OffsetAndMetadata(1, LARGE.repeat(5)));
                attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata()));
                attempt("commit", producer::commitTransaction);
                attempt("abort", producer::abortTransaction);
            }
        });
        behaviour("transactional calls after close", 1, () -> {
            var producer = inTransaction();
            producer.send(record("open")).get();
            producer.close();
            attempt("commit", producer::commitTransaction);
            attempt("abort", producer::abortTransaction);
            attempt("init", producer::initTransactions);
            sleep(300);
            print(admin().describeTransactions(List.of(name)).description(name).get().state());
        });
        exit();
    }
}
