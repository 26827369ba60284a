// The only broker advertises an address at which nothing listens. Only the bootstrap address works.
/*
kind = "producer"
cluster.config = { "advertised.listeners" = "PLAINTEXT://127.0.0.1:1" }
*/
class WrongAddress extends Case {
    public static void main(String[] args) {
        for (boolean isIdempotent : new boolean[] {true, false})
            behaviour("a send expires, with enable.idempotence=" + isIdempotent, 0, () -> {
                var producer = producer("enable.idempotence", isIdempotent, "delivery.timeout.ms", 4000, "request.timeout.ms", 3000);
                show("send", () -> producer.send(new ProducerRecord<>(name, "a")).get(PATIENCE_MS, TimeUnit.MILLISECONDS));
                producer.close(ms(0));
            });
        behaviour("initTransactions times out", 0, () -> {
            var producer = producer("transactional.id", name, "max.block.ms", 2000);
            attempt("initTransactions", () -> producer.initTransactions());
            producer.close(ms(0));
        });
        behaviour("a consumer receives nothing", 0, () -> {
            var consumer = consumer();
            consumer.subscribe(List.of("t1"));
            show("poll", () -> pollFor(consumer, 2000) + " " + consumer.assignment());
            show("endOffsets", () -> consumer.endOffsets(List.of(new TopicPartition("t1", 0)), ms(1000)));
            attempt("close", () -> consumer.close(CloseOptions.timeout(ms(1000))));
        });
        exit();
    }
}
