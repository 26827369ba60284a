// Transactional producers while only the transaction coordinator, or only the group coordinator, does not respond.
/*
kind = "producer"
variants.state = ["dead-transactions", "paused-transactions", "cut-off-transactions", "dead-groups", "paused-groups", "cut-off-groups"]
cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { id = 100, roles = ["controller"] }]
cluster.config = { "broker.session.timeout.ms" = 25000, "transaction.state.log.min.isr" = 1 }
topic = [
  { name = "__transaction_state", assignment = [[1]] },
  { name = "__consumer_offsets", assignment = [[2]] },
  { name = "on-broker-1", assignment = [[1]] },
  { name = "on-broker-2", assignment = [[2]] },
]
[fault]
dead-transactions = { kind = "kill", node = 1 }
paused-transactions = { kind = "pause", node = 1 }
cut-off-transactions = { kind = "cut-link", between = [1, "subject"] }
dead-groups = { kind = "kill", node = 2 }
paused-groups = { kind = "pause", node = 2 }
cut-off-groups = { kind = "cut-link", between = [2, "subject"] }
*/
class TransactionOutage extends Case {
    /** A cut link affects only the first producer. */
    static final boolean AFFECTS_ALL = !Variant.state.startsWith("cut-off");

    /** Repeats a call until it no longer times out. */
    static void retry(Action call) throws Exception {
        until(() -> {
            try {
                call.run();
                return true;
            } catch (org.apache.kafka.common.errors.TimeoutException e) {
                return false;
            }
        });
    }

    static KafkaProducer<String, String> transactional(String id) {
        return producer("client.id", id, "transactional.id", id, "transaction.timeout.ms", 120_000, "max.block.ms", 1500);
    }

    static Future<RecordMetadata> send(Producer<String, String> producer, String value) {
        return producer.send(new ProducerRecord<>(name, value));
    }

    /** A producer whose open transaction has one record, with the producer's id as its value. */
    static KafkaProducer<String, String> inTransaction(String id) throws Exception {
        var producer = transactional(id);
        retry(producer::initTransactions);
        retry(() -> producer.partitionsFor(name));
        producer.beginTransaction();
        send(producer, id).get();
        return producer;
    }

    public static void main(String[] args) throws Exception {
        name = Variant.state.endsWith("groups") ? "on-broker-1" : "on-broker-2";
        var group = consumer().groupMetadata();

        title("before the outage");
        var subject = inTransaction("subject");
        var committing = inTransaction("committing");
        var aborting = inTransaction("aborting");
        var closing = inTransaction("closing");
        var idle = inTransaction("idle");
        retry(idle::commitTransaction);
        var starting = transactional("starting");
        retry(() -> starting.partitionsFor(name));
        retry(() -> subject.sendOffsetsToTransaction(offset(1), group));
        begin(Variant.state);

        title("a send to a partition that the transaction already has");
        attempt("send", () -> send(subject, "second").get(2, TimeUnit.SECONDS));

        title("sendOffsetsToTransaction");
        attempt("sendOffsets", () -> subject.sendOffsetsToTransaction(offset(2), group));

        title("a commit after the offsets");
        attempt("commit", subject::commitTransaction);
        attempt("abort", subject::abortTransaction);
        attempt("send", () -> send(subject, "during the commit").get(1, TimeUnit.SECONDS));

        if (AFFECTS_ALL) {
            title("initTransactions");
            attempt("init", starting::initTransactions);
            attempt("begin", starting::beginTransaction);

            title("commitTransaction");
            attempt("commit", committing::commitTransaction);

            title("abortTransaction");
            attempt("abort", aborting::abortTransaction);
            attempt("commit", aborting::commitTransaction);

            title("the first send of a transaction");
            idle.beginTransaction();
            attempt("send", () -> send(idle, "first").get(1500, TimeUnit.MILLISECONDS));

            title("close");
            attempt("close", () -> closing.close(ms(1000)));
        }

        title("the commit is repeated after the outage");
        end(Variant.state);
        attempt("commit", () -> retry(subject::commitTransaction));
        until(() -> stored() != null);
        print(stored());

        if (AFFECTS_ALL) {
            title("the other calls are repeated after the outage");
            attempt("init", () -> retry(starting::initTransactions));
            attempt("commit", () -> retry(committing::commitTransaction));
            attempt("abort", () -> retry(aborting::abortTransaction));
            attempt("commit of the first send", () -> retry(idle::commitTransaction));

            title("the committed records");
            retry(transactional("closing")::initTransactions);
            sleep(1000);
            print(log("read_committed").stream().map(record -> record.split("@")[0]).toList());
        }
        exit();
    }
}
