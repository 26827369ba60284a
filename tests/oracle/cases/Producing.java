// Sends that fail, closing a producer, and transactions, on a healthy broker.
/*
kind = "producer"
cluster.config = { "auto.create.topics.enable" = false, "transaction.abort.timed.out.transaction.cleanup.interval.ms" = 200 }
*/
class Producing extends Case {
    static ProducerRecord<String, String> record(String value) { return new ProducerRecord<>(name, value); }

    static KafkaProducer<String, String> inTransaction(Object... pairs) {
        var settings = config(List.of("transactional.id", name), pairs);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    public static void main(String[] args) {
        behaviour("the offset for each acks", 1, () -> {
            for (String acks : List.of("all", "1", "0"))
                try (var producer = producer("acks", acks)) {
                    print(producer.send(record("a")).get());
                }
        });
        behaviour("a topic or a partition that does not exist", 1, () -> {
            try (var producer = producer("max.block.ms", 2000)) {
                show("topic", () -> producer.send(new ProducerRecord<>("unknown", "a")).get());
                show("partition", () -> producer.send(new ProducerRecord<>(name, 3, null, "a")).get());
                show("invalid name", () -> producer.send(new ProducerRecord<>("no such name", "a")).get());
            }
        });
        behaviour("a record that is too large", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "500");
            try (var producer = producer("max.request.size", 2000)) {
                show("for the broker", () -> producer.send(record("x".repeat(1000))).get());
                show("for the producer", () -> producer.send(record("x".repeat(3000))).get());
                show("next", () -> producer.send(record("a")).get());
            }
        });
        behaviour("a compacted topic refuses a record without a key, and its batch", 0, () -> {
            createTopic(name, 1, "cleanup.policy", "compact");
            try (var producer = producer("linger.ms", 5000)) {
                var keyed = producer.send(new ProducerRecord<>(name, "k", "a"));
                var unkeyed = producer.send(record("b"));
                producer.flush();
                show("keyed", () -> keyed.get());
                show("unkeyed", () -> unkeyed.get());
            }
        });
        behaviour("close without a timeout fails what is unsent", 1, () -> {
            var producer = producer("linger.ms", 60_000);
            var sent = producer.send(record("a"));
            producer.close(ms(0));
            show("future", () -> sent.get());
            show("send", () -> producer.send(record("b")));
            print(log("read_uncommitted"));
        });
        behaviour("flush in a callback", 1, () -> {
            try (var producer = producer()) {
                producer.send(record("a"), (metadata, e) -> attempt("flush", () -> producer.flush())).get();
            }
        });
        behaviour("a topic is deleted, and created again", 1, () -> {
            try (var producer = producer("delivery.timeout.ms", 3000, "request.timeout.ms", 2000, "max.block.ms", 2000)) {
                print(producer.send(record("a")).get());
                deleteTopic(name);
                sleep(500);
                show("deleted", () -> producer.send(record("b")).get());
                createTopic(name, 1);
                show("created", () -> producer.send(record("c")).get());
            }
        });
        behaviour("transactional calls in the wrong order", 1, () -> {
            try (var producer = producer("transactional.id", name)) {
                attempt("begin", () -> producer.beginTransaction());
                producer.initTransactions();
                attempt("init again", () -> producer.initTransactions());
                attempt("commit", () -> producer.commitTransaction());
                attempt("abort", () -> producer.abortTransaction());
                producer.beginTransaction();
                attempt("begin again", () -> producer.beginTransaction());
                attempt("empty commit", () -> producer.commitTransaction());
            }
        });
        behaviour("a send outside a transaction", 1, () -> {
            var producer = producer("transactional.id", name);
            show("send", () -> producer.send(record("a")).get());
            producer.close(ms(0));
        });
        behaviour("commit and abort", 1, () -> {
            try (var producer = inTransaction()) {
                producer.send(record("aborted")).get();
                producer.abortTransaction();
                producer.beginTransaction();
                producer.send(record("committed"));
                producer.commitTransaction();
            }
            sleep(500);
            print(log("read_committed") + " " + log("read_uncommitted"));
        });
        behaviour("an abort fails what is unsent", 1, () -> {
            try (var producer = inTransaction("linger.ms", 60_000)) {
                var sent = producer.send(record("a"));
                producer.abortTransaction();
                show("future", () -> sent.get());
            }
        });
        behaviour("a failed send needs an abort", 0, () -> {
            createTopic(name, 1, "max.message.bytes", "500");
            try (var producer = inTransaction()) {
                show("send", () -> producer.send(record("x".repeat(1000))).get());
                show("next send", () -> producer.send(record("a")).get());
                attempt("commit", () -> producer.commitTransaction());
                attempt("abort", () -> producer.abortTransaction());
                producer.beginTransaction();
                producer.send(record("b"));
                attempt("next commit", () -> producer.commitTransaction());
            }
        });
        behaviour("a fenced producer commits", 1, () -> {
            try (var old = inTransaction()) {
                old.send(record("a")).get();
                inTransaction().close();
                attempt("commit", () -> old.commitTransaction());
                attempt("abort", () -> old.abortTransaction());
                attempt("begin", () -> old.beginTransaction());
            }
        });
        behaviour("a fenced producer sends", 1, () -> {
            try (var old = inTransaction()) {
                old.send(record("a")).get();
                inTransaction().close();
                show("send", () -> old.send(record("b")).get());
                attempt("commit", () -> old.commitTransaction());
                attempt("abort", () -> old.abortTransaction());
            }
        });
        behaviour("a transaction times out", 1, () -> {
            try (var producer = inTransaction("transaction.timeout.ms", 1000)) {
                producer.send(record("a")).get();
                sleep(3000);
                attempt("commit", () -> producer.commitTransaction());
                attempt("abort", () -> producer.abortTransaction());
                print(log("read_committed"));
            }
        });
        behaviour("offsets in a transaction", 1, () -> {
            try (var producer = inTransaction(); var consumer = consumer()) {
                consumer.assign(List.of(partition(0)));
                producer.sendOffsetsToTransaction(offset(3), consumer.groupMetadata());
                show("while open", () -> consumer.committed(Set.of(partition(0)), ms(1000)));
                producer.commitTransaction();
                show("committed", () -> consumer.committed(Set.of(partition(0))));
            }
        });
        behaviour("offsets of a member that has left", 1, () -> {
            try (var producer = inTransaction(); var consumer = consumer()) {
                consumer.subscribe(List.of(name));
                own(consumer, 1);
                var member = consumer.groupMetadata();
                consumer.close();
                attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(3), member));
                attempt("abort", () -> producer.abortTransaction());
            }
        });
        behaviour("a transaction timeout above the broker's limit", 0, () -> {
            attempt("init", () -> inTransaction("transaction.timeout.ms", 3_600_000));
        });
        exit();
    }
}
