// An unclean election truncates the log below what consumers have read (KIP-320).
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { id = 100, roles = ["controller"] }]
topic = [
  { name = "orders", assignment = [[1, 2]], config = { "unclean.leader.election.enable" = true } },
  { name = "__consumer_offsets", assignment = [[2]] },
]
[fault]
follower-down = { kind = "shutdown", node = 2 }
leader-down = { kind = "shutdown", node = 1 }
*/
class Truncation extends Case {
    static KafkaConsumer<String, String> assigned(String policy) {
        var consumer = consumer("group.id", null, "auto.offset.reset", policy);
        consumer.assign(List.of(partition(0)));
        consumer.seek(partition(0), 0);
        return consumer;
    }

    static TopicPartitionInfo state() throws Exception {
        return admin().describeTopics(List.of(name)).allTopicNames().get().get(name).partitions().get(0);
    }

    public static void main(String[] args) throws Exception {
        name = "orders";
        title("the old leader has records that its follower lacks");
        write("a0", "a1");
        begin("follower-down");
        until(() -> state().isr().size() == 1);
        write("b0", "b1", "b2");

        var resetting = assigned("latest");
        var strict = assigned("none");
        print(read(resetting, 5) + " " + read(strict, 5));
        // The position that a commit would store.
        var position = new OffsetAndMetadata(5, Optional.of(0), "");
        begin("leader-down");
        sleep(5000);
        end("follower-down");
        sleep(20_000);
        write("c0", "c1", "c2", "c3", "c4");

        title("a running consumer goes back to where the logs diverge");
        show("poll", () -> read(resetting, 5));

        title("without a reset policy it throws");
        try {
            print(read(strict, 1));
        } catch (LogTruncationException e) {
            print(describe(e));
            print(e.offsetOutOfRangePartitions() + " " + e.partitions());
            strict.seek(partition(0), e.divergentOffsets().get(partition(0)));
            print(read(strict, 5));
        }

        for (var committed : List.of(position, new OffsetAndMetadata(5))) {
            title("a group resumes from a commit with the epoch " + committed.leaderEpoch());
            try (var consumer = consumer()) {
                consumer.assign(List.of(partition(0)));
                consumer.commitSync(Map.of(partition(0), committed));
                show("poll", () -> read(consumer, 2));
            }
        }
        exit();
    }
}
