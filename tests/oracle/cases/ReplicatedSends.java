// Sends to partitions whose replicas move, fetch in small pieces, or are down.
/*
kind = "producer"
cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { id = 100, roles = ["controller"] }]
cluster.config = { "auto.create.topics.enable" = false, "replica.fetch.max.bytes" = 2000, "replica.fetch.response.max.bytes" = 3000 }
topic = [
  { name = "large", assignment = [[1, 2]], config = { "min.insync.replicas" = 2 } },
  { name = "moving", assignment = [[1]] },
  { name = "recreated", assignment = [[1]] },
  { name = "lenient", assignment = [[1, 2]] },
  { name = "strict", assignment = [[1, 2]], config = { "min.insync.replicas" = 2 } },
]
fault.follower-down = { kind = "shutdown", node = 2 }
*/
class ReplicatedSends extends Case {
    static void send(KafkaProducer<String, String> producer, String value) {
        show("send", () -> producer.send(new ProducerRecord<>(name, value)).get());
    }

    static TopicPartitionInfo state() throws Exception {
        return admin().describeTopics(List.of(name)).allTopicNames().get().get(name).partitions().get(0);
    }

    public static void main(String[] args) throws Exception {
        var producer = producer();

        title("a batch above the follower's fetch limits is replicated");
        name = "large";
        for (int length : new int[] {2500, 5000}) send(producer, "x".repeat(length));

        title("a producer follows a reassignment to another broker");
        name = "moving";
        send(producer, "a");
        var target = Optional.of(new NewPartitionReassignment(List.of(2)));
        admin().alterPartitionReassignments(Map.of(partition(0), target)).all().get();
        until(() -> state().replicas().size() == 1 && state().leader().id() == 2);
        send(producer, "b");
        print(log("read_uncommitted"));

        title("a producer follows a topic that is created again on another broker");
        name = "recreated";
        send(producer, "a");
        deleteTopic(name);
        admin().createTopics(List.of(new NewTopic(name, Map.of(0, List.of(2))))).all().get();
        send(producer, "b");

        title("a send succeeds after the follower has shut down");
        name = "lenient";
        send(producer, "a");
        begin("follower-down");
        until(() -> state().isr().size() == 1);
        send(producer, "b");

        title("too few replicas fail a send without retries");
        name = "strict";
        until(() -> state().isr().size() == 1);
        send(producer("retries", 0), "refused");

        title("too few replicas make a send with retries expire");
        send(producer("delivery.timeout.ms", 2000, "request.timeout.ms", 1000), "expired");

        title("with too few replicas, acks=1 succeeds but its record stays invisible");
        send(producer("acks", "1"), "hidden");
        print(log("read_uncommitted"));

        title("a send that waits for the follower succeeds after its restart");
        var waiting = producer.send(new ProducerRecord<>(name, "waiting"));
        end("follower-down");
        show("send", () -> waiting.get());
        print(log("read_uncommitted"));
        exit();
    }
}
