// The admin client's calls for reassignments, producers and transactions.
/*
kind = "producer"
cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { id = 100, roles = ["controller"] }]
cluster.config = { "auto.create.topics.enable" = false }
topic = [{ name = "orders", assignment = [[1]] }]
fault.second-down = { kind = "shutdown", node = 2 }
*/
class Inspection extends Case {
    static void reassign(TopicPartition partition, Integer... replicas) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(List.of(replicas)));
        admin().alterPartitionReassignments(Map.of(partition, target)).all().get();
    }

    static void cancel(TopicPartition partition) throws Exception {
        admin().alterPartitionReassignments(Map.of(partition, Optional.empty())).values().get(partition).get();
    }

    static Map<TopicPartition, PartitionReassignment> ongoing() throws Exception {
        return admin().listPartitionReassignments().reassignments().get();
    }

    static List<Integer> replicas() throws Exception {
        var topic = admin().describeTopics(List.of(name)).allTopicNames().get().get(name);
        return topic.partitions().get(0).replicas().stream().map(Node::id).toList();
    }

    /** Which broker is the coordinator, and the times, differ between runs. */
    static void printWithoutTimes(Object described) {
        print(described.toString().replaceAll("\\d{13}", "TIME").replaceAll("(coordinatorId|producerId)=\\d+", "$1"));
    }

    static void printState() throws Exception {
        sleep(1000);
        printWithoutTimes(admin().describeTransactions(List.of(name)).description(name).get());
        printWithoutTimes(admin().describeProducers(List.of(partition(0))).all().get());
    }

    public static void main(String[] args) throws Exception {
        behaviour("the states of a transaction", 1, () -> {
            try (var producer = producer("transactional.id", name)) {
                producer.initTransactions();
                printState();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(name, "a")).get();
                producer.send(new ProducerRecord<>(name, "b")).get();
                printState();
                producer.commitTransaction();
                printState();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(name, "c")).get();
                producer.abortTransaction();
                printState();
            }
        });
        behaviour("an idempotent producer", 1, () -> {
            try (var producer = producer()) {
                producer.send(new ProducerRecord<>(name, "a")).get();
            }
            printWithoutTimes(admin().describeProducers(List.of(partition(0))).partitionResult(partition(0)).get());
        });
        behaviour("what was not asked for, or does not exist", 1, () -> {
            var transactions = admin().describeTransactions(List.of("unknown"));
            show("unknown id", () -> transactions.all().get());
            show("other id", () -> transactions.description("other"));
            show("other partition", () -> admin().describeProducers(List.of(partition(0))).partitionResult(partition(1)));
        });

        name = "orders";
        title("invalid reassignments");
        attempt("no replica", () -> reassign(partition(0)));
        attempt("unknown broker", () -> reassign(partition(0), 7));
        attempt("a broker twice", () -> reassign(partition(0), 2, 2));
        attempt("unknown partition", () -> reassign(partition(1), 2));
        attempt("unknown topic", () -> reassign(new TopicPartition("unknown", 0), 2));
        attempt("nothing to cancel", () -> cancel(partition(0)));

        title("a reassignment to a broker that is down is listed, and can be cancelled");
        write("a");
        begin("second-down");
        reassign(partition(0), 2);
        print(ongoing());
        print(admin().listPartitionReassignments(Set.of(partition(1))).reassignments().get());
        cancel(partition(0));
        sleep(1000);
        print(ongoing() + " " + replicas());

        title("a reassignment completes");
        reassign(partition(0), 2);
        end("second-down");
        until(() -> ongoing().isEmpty());
        sleep(1000);
        print(replicas() + " " + log("read_uncommitted"));
        exit();
    }
}
