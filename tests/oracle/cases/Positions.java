// Where a consumer reads: seeks, resets, pauses, lookups and the limits of a fetch.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
*/
class Positions extends Case {
    static KafkaConsumer<String, String> assigned(Object... pairs) {
        var consumer = consumer(pairs);
        consumer.assign(List.of(partition(0)));
        return consumer;
    }

    static void writeAt(long... timestamps) {
        try (var producer = producer()) {
            for (long time : timestamps) producer.send(new ProducerRecord<>(name, 0, time, null, "v"));
        }
    }

    public static void main(String[] args) {
        behaviour("seeks", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned()) {
                consumer.seekToEnd(List.of());
                print(consumer.position(partition(0)));
                consumer.seekToBeginning(List.of());
                print(read(consumer, 3));
                consumer.seek(partition(0), 1);
                print(read(consumer, 2));
                consumer.seek(partition(0), new OffsetAndMetadata(2, Optional.of(0), ""));
                print(read(consumer, 1));
            }
        });
        behaviour("calls for a partition that is not assigned", 2, () -> {
            try (var consumer = assigned()) {
                attempt("seek", () -> consumer.seek(partition(1), 0));
                attempt("seekToEnd", () -> consumer.seekToEnd(List.of(partition(1))));
                attempt("pause", () -> consumer.pause(List.of(partition(1))));
                attempt("resume", () -> consumer.resume(List.of(partition(1))));
                show("position", () -> consumer.position(partition(1)));
                show("currentLag", () -> consumer.currentLag(partition(1)));
            }
        });
        behaviour("no offset and no reset policy", 1, () -> {
            try (var consumer = assigned("auto.offset.reset", "none")) {
                show("poll", () -> pollFor(consumer, 5000));
                show("position", () -> consumer.position(partition(0)));
            }
        });
        behaviour("out of range and no reset policy", 1, () -> {
            write("a");
            try (var consumer = assigned("auto.offset.reset", "none")) {
                consumer.seek(partition(0), 9);
                show("poll", () -> pollFor(consumer, 5000));
                show("again", () -> pollFor(consumer, 5000));
            }
        });
        behaviour("out of range with each reset policy", 1, () -> {
            write("a", "b");
            for (String policy : List.of("earliest", "latest", "by_duration:PT1H"))
                try (var consumer = assigned("auto.offset.reset", policy)) {
                    consumer.seek(partition(0), 9);
                    print(policy + " " + pollFor(consumer, 1500) + " " + consumer.position(partition(0)));
                }
        });
        behaviour("a reset by duration that finds no record", 1, () -> {
            writeAt(1000);
            try (var consumer = assigned("auto.offset.reset", "by_duration:PT1S")) {
                show("position", () -> consumer.position(partition(0), ms(1500)));
            }
        });
        behaviour("a committed offset below the log's start", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned()) {
                consumer.commitSync(offset(1));
                admin().deleteRecords(Map.of(partition(0), RecordsToDelete.beforeOffset(2))).all().get();
                print(consumer.position(partition(0)) + " " + read(consumer, 1));
            }
        });
        behaviour("a seek with an epoch beyond the log's end", 1, () -> {
            write("a", "b");
            var beyond = new OffsetAndMetadata(9, Optional.of(0), "");
            for (String policy : List.of("earliest", "none"))
                try (var consumer = assigned("auto.offset.reset", policy)) {
                    consumer.seek(partition(0), beyond);
                    show(policy, () -> pollFor(consumer, 2000) + " " + consumer.position(partition(0)));
                }
        });
        behaviour("a committed offset with an epoch beyond the log's end", 1, () -> {
            write("a", "b");
            try (var consumer = assigned()) {
                consumer.commitSync(Map.of(partition(0), new OffsetAndMetadata(9, Optional.of(0), "")));
                show("poll", () -> pollFor(consumer, 2000) + " " + consumer.position(partition(0)));
            }
        });
        behaviour("a paused partition keeps its records", 1, () -> {
            write("a", "b");
            try (var consumer = assigned("max.poll.records", 1)) {
                print(read(consumer, 1));
                consumer.pause(List.of(partition(0)));
                print(pollFor(consumer, 500) + " " + consumer.paused() + " " + consumer.position(partition(0)));
                consumer.resume(List.of(partition(0)));
                print(read(consumer, 1));
            }
        });
        behaviour("assign keeps the position and the pause of a partition that stays", 2, () -> {
            try (var consumer = assigned()) {
                consumer.seek(partition(0), 5);
                consumer.pause(List.of(partition(0)));
                consumer.assign(List.of(partition(0), partition(0), partition(1)));
                print(consumer.position(partition(0)) + " " + consumer.paused());
            }
        });
        behaviour("max.poll.records, and the next offsets", 1, () -> {
            write("a", "b", "c");
            try (var consumer = assigned("max.poll.records", 2)) {
                for (int i = 0; i < 2; i++) {
                    var records = consumer.poll(ms(PATIENCE_MS));
                    print(records.count() + " " + records.nextOffsets() + " " + consumer.currentLag(partition(0)));
                }
            }
        });
        behaviour("polls without a timeout get records in the end", 1, () -> {
            write("a");
            try (var consumer = consumer()) {
                consumer.subscribe(List.of(name));
                print(consumer.poll(ms(0)).count());
                until(() -> consumer.poll(ms(0)).count() == 1);
            }
        });
        behaviour("a batch that is larger than the limits of a fetch", 1, () -> {
            write("x".repeat(300));
            write("y".repeat(300));
            for (String limit : List.of("fetch.max.bytes", "max.partition.fetch.bytes"))
                try (var consumer = assigned(limit, 100)) {
                    print(consumer.poll(ms(PATIENCE_MS)).count() + " " + consumer.poll(ms(PATIENCE_MS)).count());
                }
        });
        behaviour("offsets for times", 2, () -> {
            writeAt(1000, 3000, 2000);
            try (var consumer = consumer()) {
                for (long time : new long[] {0, 1500, 3001, -1})
                    show("at " + time, () -> consumer.offsetsForTimes(Map.of(partition(0), time)));
                show("empty", () -> consumer.offsetsForTimes(Map.of(partition(1), 0L)));
            }
        });
        behaviour("lookups without any time", 1, () -> {
            try (var consumer = consumer()) {
                show("beginningOffsets", () -> consumer.beginningOffsets(List.of(partition(0)), ms(0)));
                show("endOffsets", () -> consumer.endOffsets(List.of(partition(0)), ms(0)));
                show("offsetsForTimes", () -> consumer.offsetsForTimes(Map.of(partition(0), 0L), ms(0)));
            }
        });
        behaviour("lookups of a partition that does not exist", 1, () -> {
            try (var consumer = consumer()) {
                consumer.assign(List.of(partition(5)));
                show("position", () -> consumer.position(partition(5), ms(1000)));
                show("endOffsets", () -> consumer.endOffsets(List.of(partition(5)), ms(1000)));
                later(500, () -> consumer.wakeup());
                show("position, woken", () -> consumer.position(partition(5), ms(PATIENCE_MS)));
            }
        });
        behaviour("partitionsFor", 2, () -> {
            try (var consumer = consumer("allow.auto.create.topics", false)) {
                show("known", () -> sorted(consumer.partitionsFor(name)));
                show("unknown", () -> consumer.partitionsFor("unknown"));
                show("invalid", () -> consumer.partitionsFor("no such name"));
                show("listed", () -> consumer.listTopics().get(name).size());
            }
        });
        behaviour("partitionsFor creates a topic", 0, () -> {
            try (var consumer = consumer()) {
                show("first", () -> consumer.partitionsFor(name).size());
                until(() -> exists(name));
                show("later", () -> consumer.partitionsFor(name).size());
            }
        });
        behaviour("the end of the log under an open transaction", 1, () -> {
            write("a");
            try (var producer = producer("transactional.id", name)) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(name, "open")).get();
                for (String isolation : List.of("read_committed", "read_uncommitted"))
                    try (var consumer = assigned("isolation.level", isolation)) {
                        print(consumer.endOffsets(List.of(partition(0))) + " " + log(isolation));
                    }
            }
        });
        behaviour("a topic is deleted under an assigned consumer", 1, () -> {
            write("a");
            try (var consumer = assigned("allow.auto.create.topics", false)) {
                read(consumer, 1);
                deleteTopic(name);
                show("poll", () -> pollFor(consumer, 1500));
                show("position", () -> consumer.position(partition(0), ms(500)));
                show("endOffsets", () -> consumer.endOffsets(List.of(partition(0)), ms(1000)));
                attempt("commitSync", () -> consumer.commitSync(ms(1000)));
            }
        });
        behaviour("a topic is created again under an assigned consumer", 1, () -> {
            write("a", "b");
            try (var consumer = assigned("allow.auto.create.topics", false)) {
                read(consumer, 2);
                deleteTopic(name);
                pollFor(consumer, 1000);
                createTopic(name, 1);
                write("c", "d", "e");
                show("poll", () -> read(consumer, 1));
            }
        });
        exit();
    }
}
