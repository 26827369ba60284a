// A classic group's leader starts a rebalance if it has client.rack, and a partition moves to another rack (KIP-881).
/*
kind = "consumer"
cluster.node = [
  { roles = ["broker"], config = { "broker.rack" = "east" } },
  { roles = ["broker"], config = { "broker.rack" = "west" } },
  { id = 100, roles = ["controller"] },
]
topic = [{ name = "orders", assignment = [[1]] }]
*/
class Racks extends Case {
    static void moveTo(int broker, Consumer<String, String> consumer) throws Exception {
        consumer.subscribe(List.of("orders"), new Listener());
        own(consumer, 1);

        var replicas = Optional.of(new NewPartitionReassignment(List.of(broker)));
        admin().alterPartitionReassignments(Map.of(new TopicPartition("orders", 0), replicas)).all().get();
        until(() -> admin().listPartitionReassignments().reassignments().get().isEmpty());
        sleep(1000);

        pollFor(consumer, 3000);
        print("generation " + consumer.groupMetadata().generationId());
    }

    public static void main(String[] args) {
        behaviour("a member with a rack", 0, () -> {
            try (var consumer = consumer("client.rack", "east", "metadata.max.age.ms", 500)) {
                moveTo(2, consumer);
            }
        });
        behaviour("a member without a rack", 0, () -> {
            try (var consumer = consumer("metadata.max.age.ms", 500)) {
                moveTo(1, consumer);
            }
        });
        exit();
    }
}
