// A producer's calls while its only broker does not respond.
/*
kind = "producer"
variants = { mode = ["idempotent", "transactional"], state = ["dead", "paused", "cut-off"] }
[fault]
dead = { kind = "kill", node = 1 }
paused = { kind = "pause", node = 1 }
cut-off = { kind = "cut-link", between = [1, "subject"] }
*/
class ProducerOutage extends Case {
    public static void main(String[] args) throws Exception {
        boolean isTransactional = Variant.mode.equals("transactional");
        behaviour("before the outage", 1, () -> {});
        var producer = producer("client.id", "subject", "transactional.id", isTransactional ? name : null,
            "request.timeout.ms", 4000, "delivery.timeout.ms", 6000, "max.block.ms", 9000);
        if (isTransactional) {
            producer.initTransactions();
            producer.beginTransaction();
        }
        print(producer.send(new ProducerRecord<>(name, "a")).get());
        begin(Variant.state);

        title("send");
        show("send", () -> producer.send(new ProducerRecord<>(name, "b"), (metadata, e) -> print("callback " + metadata)).get());
        title("partitionsFor");
        show("partitionsFor", () -> producer.partitionsFor("other"));
        if (isTransactional) {
            title("commitTransaction");
            attempt("commitTransaction", () -> producer.commitTransaction());
            title("abortTransaction");
            attempt("abortTransaction", () -> producer.abortTransaction());
            title("beginTransaction");
            attempt("beginTransaction", () -> producer.beginTransaction());
        }
        title("close");
        attempt("close", () -> producer.close(ms(1000)));
        exit();
    }
}
