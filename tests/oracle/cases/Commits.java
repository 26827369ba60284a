// Committing offsets and reading them back.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
*/
class Commits extends Case {
    static OffsetCommitCallback printing(String label) {
        return (offsets, e) -> print(label + " " + (offsets == null ? null : offsets.keySet()) + " " + describe(e));
    }

    /** A consumer of partition 0 that knows its coordinator. */
    static KafkaConsumer<String, String> assigned(Object... pairs) {
        var consumer = consumer(pairs);
        consumer.assign(List.of(partition(0)));
        consumer.committed(Set.of(partition(0)));
        return consumer;
    }

    public static void main(String[] args) {
        behaviour("a partition without a commit", 1, () -> {
            try (var consumer = assigned()) {
                show("committed", () -> consumer.committed(Set.of(partition(0))));
                show("of an unknown topic", () -> consumer.committed(Set.of(new TopicPartition("unknown", 0))));
                show("of nothing", () -> consumer.committed(Set.of()));
            }
        });
        behaviour("a commit before the first poll stores nothing", 1, () -> {
            try (var consumer = assigned()) {
                consumer.commitSync();
                print(stored());
            }
        });
        behaviour("a commit of what was read has the leader epoch", 1, () -> {
            write("a", "b");
            try (var consumer = assigned()) {
                read(consumer, 2);
                consumer.commitSync();
                print(stored());
            }
        });
        behaviour("a position that a reset has found has no epoch", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned()) {
                consumer.seekToEnd(List.of(partition(0)));
                consumer.position(partition(0));
                consumer.commitSync();
                print(stored());
            }
        });
        behaviour("metadata and epoch are stored as given", 1, () -> {
            try (var consumer = assigned()) {
                consumer.commitSync(Map.of(partition(0), new OffsetAndMetadata(5, Optional.of(0), "note")));
                print(stored());
                consumer.commitSync(Map.of(partition(0), new OffsetAndMetadata(6, null)));
                print(stored());
            }
        });
        behaviour("a commit does not move the position", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned()) {
                print(consumer.position(partition(0)));
                consumer.commitSync(offset(2));
                print(consumer.position(partition(0)));
            }
            try (var next = assigned()) {
                print(read(next, 1));
            }
        });
        behaviour("too much metadata", 1, () -> {
            var large = Map.of(partition(0), new OffsetAndMetadata(1, "x".repeat(5000)));
            try (var consumer = assigned()) {
                attempt("commitSync", () -> consumer.commitSync(large));
                consumer.commitAsync(large, printing("callback"));
                pollFor(consumer, 1000);
            }
        });
        behaviour("a commit for a topic that does not exist", 1, () -> {
            var unknown = Map.of(new TopicPartition("unknown", 0), new OffsetAndMetadata(1));
            try (var consumer = assigned()) {
                attempt("commitSync", () -> consumer.commitSync(unknown, ms(1000)));
                consumer.commitAsync(unknown, printing("callback"));
                pollFor(consumer, 1000);
            }
        });
        behaviour("asynchronous commits complete in order, before commitSync returns", 1, () -> {
            try (var consumer = assigned()) {
                for (int i = 1; i <= 3; i++) consumer.commitAsync(offset(i), printing("callback " + i));
                consumer.commitSync(Map.of());
                print("returned with " + stored());
            }
        });
        behaviour("close completes asynchronous commits", 1, () -> {
            var consumer = assigned();
            consumer.commitAsync(offset(1), printing("callback"));
            consumer.close();
            print(stored());
        });
        behaviour("close while a commit waits for its coordinator", 1, () -> {
            var consumer = consumer();
            consumer.assign(List.of(partition(0)));
            consumer.commitAsync(offset(1), printing("callback"));
            consumer.close();
            print(stored());
        });
        behaviour("an exception of a callback", 1, () -> {
            try (var consumer = assigned()) {
                consumer.commitAsync(offset(1), (offsets, e) -> { throw new IllegalStateException("mine"); });
                show("poll", () -> pollFor(consumer, 1000));
                show("next poll", () -> pollFor(consumer, 200));
            }
        });
        behaviour("close commits automatically, also after a wakeup", 1, () -> {
            var consumer = consumer("enable.auto.commit", true);
            consumer.subscribe(List.of(name));
            own(consumer, 1);
            consumer.seek(partition(0), 7);
            consumer.wakeup();
            consumer.close();
            print(stored());
        });
        behaviour("unsubscribe does not commit automatically", 1, () -> {
            write("a");
            try (var consumer = consumer("enable.auto.commit", true, "auto.commit.interval.ms", 60_000)) {
                consumer.subscribe(List.of(name));
                read(consumer, 1);
                consumer.unsubscribe();
            }
            print(stored());
        });
        behaviour("a rebalance commits automatically", 1, () -> {
            write("a", "b");
            createTopic(name + "-b", 1);
            try (var consumer = consumer("enable.auto.commit", true, "auto.commit.interval.ms", 60_000)) {
                consumer.subscribe(List.of(name));
                read(consumer, 2);
                consumer.subscribe(List.of(name, name + "-b"));
                own(consumer, 2);
                print(stored());
            }
        });
        behaviour("polls commit periodically", 1, () -> {
            write("a", "b");
            try (var consumer = assigned("enable.auto.commit", true, "auto.commit.interval.ms", 200)) {
                read(consumer, 2);
                pollFor(consumer, 1500);
                print(stored());
            }
        });
        behaviour("a consumer outside an active group cannot commit", 1, () -> {
            try (var member = consumer(); var outsider = assigned()) {
                member.subscribe(List.of(name));
                own(member, 1);
                attempt("commitSync", () -> outsider.commitSync(offset(1)));
            }
        });
        behaviour("a subscriber commits before it has joined", 1, () -> {
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name));
                attempt("commitSync", () -> consumer.commitSync(offset(1)));
                print(stored());
            }
        });
        behaviour("a member commits for a partition that it does not own", 1, () -> {
            createTopic(name + "-b", 1);
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name + "-b"));
                own(consumer, 1);
                attempt("commitSync", () -> consumer.commitSync(offset(4)));
                print(stored());
            }
        });
        behaviour("a member commits after max.poll.interval.ms", 1, () -> {
            write("a");
            try (var consumer = consumer("max.poll.interval.ms", 1500)) {
                consumer.subscribe(List.of(name));
                read(consumer, 1);
                sleep(3500);
                attempt("commitSync", () -> consumer.commitSync());
                print(stored());
            }
        });
        behaviour("the offsets of a deleted topic are gone", 1, () -> {
            try (var consumer = assigned("allow.auto.create.topics", false)) {
                consumer.commitSync(offset(1));
                deleteTopic(name);
                sleep(500);
                show("committed", () -> consumer.committed(Set.of(partition(0)), ms(2000)));
            }
        });
        behaviour("without a group", 1, () -> {
            try (var consumer = consumer("group.id", null)) {
                consumer.assign(List.of(partition(0)));
                attempt("commitSync", () -> consumer.commitSync());
                attempt("commitAsync", () -> consumer.commitAsync());
                show("committed", () -> consumer.committed(Set.of(partition(0))));
                show("groupMetadata", () -> consumer.groupMetadata());
            }
        });
        exit();
    }
}
