// Producers that are idle until the broker has forgotten their producer id or their transactional id.
/*
kind = "producer"
[cluster.config]
"producer.id.expiration.ms" = 2000
"producer.id.expiration.check.interval.ms" = 200
"transactional.id.expiration.ms" = 5000
"transaction.remove.expired.transaction.cleanup.interval.ms" = 200
*/
class Expirations extends Case {
    static ProducerRecord<String, String> record(String value) { return new ProducerRecord<>(name, value); }

    static KafkaProducer<String, String> afterOneTransaction() {
        var producer = producer("transactional.id", name);
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(record("a"));
        producer.commitTransaction();
        return producer;
    }

    /** The epoch and the last sequence number of each producer that partition 0 knows. */
    static List<String> producers() throws Exception {
        var state = admin().describeProducers(List.of(partition(0))).partitionResult(partition(0)).get();
        return state.activeProducers().stream().map(each -> each.producerEpoch() + "/" + each.lastSequence()).toList();
    }

    static boolean isKnownId() throws InterruptedException {
        try {
            admin().describeTransactions(List.of(name)).description(name).get();
            return true;
        } catch (ExecutionException e) {
            return false;
        }
    }

    public static void main(String[] args) {
        behaviour("an idempotent producer continues after its producer id has expired", 1, () -> {
            try (var producer = producer()) {
                print(producer.send(record("a")).get() + " " + producers());
                until(() -> producers().isEmpty());
                print(producer.send(record("b")).get() + " " + producers());
            }
        });
        behaviour("a transactional producer continues after its producer id has expired", 1, () -> {
            try (var producer = afterOneTransaction()) {
                until(() -> producers().isEmpty());

                producer.beginTransaction();
                print(producer.send(record("b")).get() + " " + producers());
                attempt("commit", () -> producer.commitTransaction());
            }
        });
        behaviour("an open transaction keeps both ids", 1, () -> {
            try (var producer = afterOneTransaction()) {
                producer.beginTransaction();
                producer.send(record("b")).get();
                sleep(6000);

                print(producers() + " " + isKnownId());
                attempt("commit", () -> producer.commitTransaction());
            }
        });
        behaviour("a send after the transactional id has expired", 1, () -> {
            try (var producer = afterOneTransaction()) {
                until(() -> !isKnownId());

                producer.beginTransaction();
                show("send", () -> producer.send(record("b")).get());
                attempt("commit", () -> producer.commitTransaction());
                attempt("abort", () -> producer.abortTransaction());
            }

            afterOneTransaction().close();
            sleep(500);
            print(log("read_committed") + " " + producers());
        });
        behaviour("offsets after the transactional id has expired", 1, () -> {
            try (var producer = afterOneTransaction(); var consumer = consumer()) {
                until(() -> !isKnownId());

                producer.beginTransaction();
                attempt("sendOffsets", () -> producer.sendOffsetsToTransaction(offset(1), consumer.groupMetadata()));
                attempt("abort", () -> producer.abortTransaction());
            }
        });
        behaviour("a longer producer.id.expiration.ms applies without a restart", 1, () -> {
            var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
            var change = new AlterConfigOp(new ConfigEntry("producer.id.expiration.ms", "100000"), AlterConfigOp.OpType.SET);
            admin().incrementalAlterConfigs(Map.of(brokers, List.of(change))).all().get();

            try (var producer = producer()) {
                producer.send(record("a")).get();
                sleep(3500);
                print(producers());
            }
        });
        exit();
    }
}
