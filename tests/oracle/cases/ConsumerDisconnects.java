// A consumer's connection closes in place of a request or a response. Then other consumers seek and commit,
// and the broker is paused.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
[fault]
sync-commit = { kind = "frame", client = "subject", node = 1, api = "OffsetCommit", action = "cut-after" }
async-commit = { kind = "frame", client = "subject", node = 1, api = "OffsetCommit", action = "cut-after" }
commit-request = { kind = "frame", client = "subject", node = 1, api = "OffsetCommit", action = "cut-before" }
committed = { kind = "frame", client = "subject", node = 1, api = "OffsetFetch", action = "cut-after" }
reset = { kind = "frame", client = "subject", node = 1, api = "ListOffsets", action = "cut-after" }
records = { kind = "frame", client = "subject", node = 1, api = "Fetch", action = "cut-after" }
paused = { kind = "pause", node = 1 }
*/
class ConsumerDisconnects extends Case {
    static KafkaConsumer<String, String> assigned(Object... pairs) {
        var consumer = consumer(pairs);
        consumer.assign(List.of(partition(0)));
        return consumer;
    }

    static void commitAndWait(Consumer<String, String> consumer, long offset) throws Exception {
        List<String> results = new ArrayList<>();
        consumer.commitAsync(offset(offset), (offsets, e) -> results.add(offsets + " " + describe(e)));
        until(() -> !results.isEmpty(), () -> consumer.poll(ms(100)));
        print(results);
    }

    static void disconnects() throws Exception {
        behaviour("the response to commitSync is lost", 1, () -> write("a", "b", "c"));
        var consumer = assigned("client.id", "subject");
        read(consumer, 3);
        begin("sync-commit");
        attempt("commitSync", () -> consumer.commitSync(offset(1)));
        print(stored());

        title("the response to commitAsync is lost");
        begin("async-commit");
        commitAndWait(consumer, 2);
        print(consumer.committed(Set.of(partition(0))));

        title("the request of commitAsync is lost");
        begin("commit-request");
        commitAndWait(consumer, 3);
        print(consumer.committed(Set.of(partition(0))));

        title("the response to committed is lost");
        begin("committed");
        show("committed", () -> consumer.committed(Set.of(partition(0))));

        title("the response to a reset is lost");
        begin("reset");
        consumer.seekToBeginning(List.of());
        show("position", () -> consumer.position(partition(0)));
        print(read(consumer, 3));

        title("the response to a fetch is lost");
        begin("records");
        write("d", "e");
        print(read(consumer, 2) + " " + pollFor(consumer, 500));
        consumer.close();
    }

    static void pausedBroker() throws Exception {
        behaviour("buffered records are returned while the broker is paused", 1, () -> write("a", "b", "c"));
        var consumer = assigned("max.poll.records", 1);
        read(consumer, 1);
        consumer.commitSync();
        begin("paused");
        print(pollFor(consumer, 500) + " " + consumer.currentLag(partition(0)));

        title("a commit that has timed out is stored after the pause");
        later(300, consumer::wakeup);
        attempt("endOffsets", () -> consumer.endOffsets(List.of(partition(0))));
        try {
            consumer.commitSync(offset(2), ms(500));
        } catch (KafkaException e) {
            // Two threads race to write the message.
            print(e.getClass().getSimpleName());
        }
        end("paused");
        print(stored());
    }

    public static void main(String[] args) throws Exception {
        disconnects();

        behaviour("all records are deleted below a paused position", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned("auto.offset.reset", "none")) {
                consumer.seek(partition(0), 1);
                consumer.pause(List.of(partition(0)));
                admin().deleteRecords(Map.of(partition(0), RecordsToDelete.beforeOffset(3))).all().get();
                print(pollFor(consumer, 300) + " " + consumer.position(partition(0)));
                consumer.resume(List.of(partition(0)));
                show("poll", () -> read(consumer, 1));
                print(consumer.offsetsForTimes(Map.of(partition(0), 0L)));
            }
        });

        behaviour("a commit and a lookup after the topic is deleted", 1, () -> {
            write("a");
            try (var consumer = assigned("allow.auto.create.topics", false)) {
                read(consumer, 1);
                deleteTopic(name);
                show("position", () -> consumer.position(partition(0)));
                attempt("commitSync", () -> consumer.commitSync(ms(1000)));
                show("beginningOffsets", () -> consumer.beginningOffsets(List.of(partition(0)), ms(700)));
            }
        });

        behaviour("the last of several seeks counts", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned()) {
                consumer.seekToEnd(List.of());
                consumer.seek(partition(0), 1);
                print(read(consumer, 2));
                consumer.seekToBeginning(List.of());
                consumer.seekToEnd(List.of());
                print(consumer.position(partition(0)));
            }
        });

        behaviour("a commit during a pending reset leaves out that partition", 2, () -> {
            write("a", "b");
            try (var consumer = consumer()) {
                consumer.assign(List.of(partition(0), partition(1)));
                consumer.seek(partition(0), 1);
                consumer.seekToEnd(List.of(partition(1)));
                consumer.commitSync();
                print(sorted(consumer.committed(Set.of(partition(0), partition(1))).entrySet()));
            }
        });

        behaviour("a partition that is assigned again starts at its commit", 2, () -> {
            write("a", "b", "c");
            try (var consumer = assigned()) {
                read(consumer, 3);
                consumer.commitSync(offset(1));
                consumer.pause(List.of(partition(0)));
                consumer.assign(List.of(partition(1)));
                consumer.assign(List.of(partition(0)));
                print(consumer.paused() + " " + read(consumer, 2));
            }
        });

        behaviour("assign with automatic commits drops a partition", 2, () -> {
            write("a", "b");
            try (var consumer = assigned("enable.auto.commit", true, "auto.commit.interval.ms", 600_000)) {
                read(consumer, 2);
                consumer.assign(List.of(partition(1)));
                pollFor(consumer, 300);
            }
            print(stored());
        });

        behaviour("a commit callback seeks and commits", 1, () -> {
            write("a", "b");
            try (var consumer = assigned()) {
                read(consumer, 2);
                consumer.commitAsync((offsets, e) -> {
                    attempt("seek", () -> consumer.seek(partition(0), 1));
                    attempt("commitSync", () -> consumer.commitSync());
                });
                print(read(consumer, 1) + " " + stored());
            }
        });

        behaviour("a group is deleted with and without its member", 1, () -> {
            write("a");
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name));
                read(consumer, 1);
                consumer.commitSync();
                attempt("delete", () -> admin().deleteConsumerGroups(List.of(name)).all().get());
            }
            attempt("delete", () -> admin().deleteConsumerGroups(List.of(name)).all().get());
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name));
                print(read(consumer, 1));
            }
        });

        behaviour("the records of a poll cannot be changed", 2, () -> {
            write("a", "b");
            try (var consumer = assigned()) {
                List<ConsumerRecords<String, String>> polls = new ArrayList<>();
                until(() -> polls.stream().anyMatch(poll -> !poll.isEmpty()), () -> polls.add(consumer.poll(ms(100))));
                var records = polls.get(polls.size() - 1);
                print(records.partitions() + " " + records.records(partition(1)) + " " + records.nextOffsets());
                attempt("records", () -> records.records(partition(0)).clear());
                attempt("partitions", () -> records.partitions().clear());
                attempt("assignment", () -> consumer.assignment().clear());
            }
        });

        pausedBroker();
        exit();
    }
}
