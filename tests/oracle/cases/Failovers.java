// Consumers while their leader and their coordinator move to another broker, and then stay down.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { id = 100, roles = ["controller"] }]
topic = [
  { name = "orders", assignment = [[1, 2]] },
  { name = "__consumer_offsets", assignment = [[1, 2]] },
]
[fault]
first-down = { kind = "shutdown", node = 1 }
second-down = { kind = "shutdown", node = 2 }
*/
class Failovers extends Case {
    static int leader() throws Exception {
        return admin().describeTopics(List.of(name)).allTopicNames().get().get(name).partitions().get(0).leader().id();
    }

    static KafkaConsumer<String, String> subscribed(String group, boolean commitsAutomatically) throws Exception {
        var consumer = consumer("group.id", group, "enable.auto.commit", commitsAutomatically, "auto.commit.interval.ms", 600_000);
        consumer.subscribe(List.of(name), new Listener());
        read(consumer, 2);
        return consumer;
    }

    static void printGroup(String group) throws Exception {
        var described = admin().describeConsumerGroups(List.of(group)).all().get().get(group);
        var offsets = admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
        print(described.members().size() + " members at broker " + described.coordinator().id() + ", " + offsets);
    }

    public static void main(String[] args) throws Exception {
        name = "orders";
        title("before the failover");
        write("a", "b");
        var member = subscribed("reading", false);
        var closing = subscribed("closing", true);
        var stranded = subscribed("stranded", true);
        member.commitSync();
        int generation = member.groupMetadata().generationId();
        begin("first-down");
        until(() -> leader() == 2);

        title("a member keeps its partition and its generation");
        write("c");
        print(read(member, 1) + " " + (member.groupMetadata().generationId() - generation));

        title("the new coordinator has the old offset, and stores the new leader epoch");
        print(member.committed(Set.of(partition(0))));
        member.commitSync();
        printGroup("reading");

        title("records keep the epoch of the leader that wrote them");
        member.seekToBeginning(List.of());
        List<Object> epochs = new ArrayList<>();
        until(() -> epochs.size() == 3, () -> member.poll(ms(100)).forEach(record -> epochs.add(record.leaderEpoch())));
        print(epochs + " " + member.offsetsForTimes(Map.of(partition(0), 0L)).get(partition(0)).leaderEpoch());

        title("close commits and leaves at the new coordinator");
        attempt("close", () -> closing.close());
        printGroup("closing");

        title("a commit for a group that the new coordinator has not seen");
        var committer = consumer("group.id", "committer");
        committer.assign(List.of(partition(0)));
        committer.commitSync(offset(1));
        printGroup("committer");

        title("close fails an asynchronous commit when no broker is left");
        begin("second-down");
        sleep(4000);
        pollFor(committer, 500);
        committer.commitAsync(offset(2), (offsets, e) -> print("callback " + describe(e)));
        attempt("close", () -> committer.close(CloseOptions.timeout(ms(1000))));

        title("close gives up its automatic commit when no broker is left");
        attempt("close", () -> stranded.close(CloseOptions.timeout(ms(1000))));

        title("a wakeup ends commitSync when no broker is left");
        later(500, () -> member.wakeup());
        attempt("commitSync", () -> member.commitSync());
        exit();
    }
}
