// A member is removed from its group between a poll and the transaction for that poll's records.
/*
kind = "consumer"
variants = { protocol = ["consumer"], listener = ["none", "empty"] }
fault.cut-off = { kind = "cut-link", between = [1, "subject"] }
[cluster.config]
"group.consumer.min.session.timeout.ms" = 6000
"group.consumer.session.timeout.ms" = 6000
"group.consumer.min.heartbeat.interval.ms" = 500
"group.consumer.heartbeat.interval.ms" = 500
"offsets.topic.num.partitions" = 1
"transaction.state.log.num.partitions" = 1
*/
class StaleOffsets extends Case {
    static class EmptyListener implements ConsumerRebalanceListener {
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }

    public static void main(String[] args) {
        behaviour("a removed member sends the offsets of its old poll", 1, () -> {
            var consumer = consumer("client.id", "subject");
            if (Variant.listener.equals("none")) consumer.subscribe(List.of(name));
            else consumer.subscribe(List.of(name), new EmptyListener());
            write("a");
            print("polled " + read(consumer, 1));
            var producer = producer("transactional.id", name);
            producer.initTransactions();

            begin("cut-off");
            try (var successor = consumer()) {
                successor.subscribe(List.of(name));
                print("the next owner polled " + read(successor, 1));
                successor.commitSync();
            }
            end("cut-off");
            sleep(15_000);

            producer.beginTransaction();
            attempt("sendOffsetsToTransaction", () -> producer.sendOffsetsToTransaction(offset(1), consumer.groupMetadata()));
            attempt("commitTransaction", () -> producer.commitTransaction());
        });
        exit();
    }
}
