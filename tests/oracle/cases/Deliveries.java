// Which records a share group delivers, and how often, on a healthy broker.
/*
kind = "consumer"
cluster.config = { "auto.create.topics.enable" = false, "group.share.min.record.lock.duration.ms" = 1000 }
*/
class Deliveries extends Case {
    static void writeTransaction(String value, boolean commits) throws Exception {
        try (var producer = producer("transactional.id", name)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, value)).get();
            if (commits) producer.commitTransaction();
            else producer.abortTransaction();
        }
    }

    /** Prints the values that it receives until it has the record `last`. */
    static void receiveUntilLast(ShareConsumer<String, String> consumer) throws Exception {
        List<String> values = new ArrayList<>();
        until(() -> values.contains("last"), () -> consumer.poll(ms(100)).forEach(record -> values.add(record.value())));
        print(values);
    }

    public static void main(String[] args) {
        behaviour("a group that starts at the first record", 1, () -> {
            write("a");
            try (var consumer = member()) {
                receive(consumer);
            }
        });
        behaviour("a group starts at the end by default", 1, () -> {
            write("old");
            try (var consumer = shareConsumer()) {
                consumer.subscribe(List.of(name));
                for (int i = 0; i < 4; i++) receiveNothing(consumer);
                write("new");
                receive(consumer);
            }
        });
        behaviour("a start by duration", 1, () -> {
            try (var producer = producer()) {
                producer.send(new ProducerRecord<>(name, 0, System.currentTimeMillis() - 7_200_000, null, "old")).get();
                producer.send(new ProducerRecord<>(name, "recent")).get();
            }
            attempt("invalid", () -> setGroupConfig("share.auto.offset.reset", "by_duration:1h"));
            setGroupConfig("share.auto.offset.reset", "by_duration:PT1H");
            try (var consumer = shareConsumer()) {
                consumer.subscribe(List.of(name));
                receive(consumer);
            }
        });
        behaviour("deleted records are skipped", 1, () -> {
            write("a", "b");
            write("c");
            admin().deleteRecords(Map.of(partition(0), RecordsToDelete.beforeOffset(2))).all().get();
            try (var consumer = member()) {
                receive(consumer);
            }
        });
        behaviour("a topic that is created after the subscription", 0, () -> {
            try (var consumer = member()) {
                receiveNothing(consumer);
                createTopic(name, 1);
                write("a");
                receive(consumer);
            }
        });
        behaviour("max.poll.records does not divide a batch", 1, () -> {
            write("a", "b", "c");
            try (var consumer = member("max.poll.records", 2)) {
                receive(consumer);
            }
        });
        behaviour("record_limit divides a batch", 1, () -> {
            write("a", "b", "c");
            try (var consumer = member("max.poll.records", 2, "share.acquire.mode", "record_limit")) {
                receive(consumer);
                receive(consumer);
            }
        });
        behaviour("a batch above fetch.max.bytes", 1, () -> {
            write("a");
            try (var consumer = member("fetch.max.bytes", 1)) {
                receive(consumer);
            }
        });
        behaviour("a second member gets a record once its lock has expired", 1, () -> {
            setGroupConfig("share.record.lock.duration.ms", "2000");
            write("a");
            try (var first = explicitMember(); var second = explicitMember()) {
                receive(first);
                receive(second);
            }
        });
        behaviour("the delivery limit", 1, () -> {
            setGroupConfig("share.delivery.count.limit", "3");
            write("a");
            try (var consumer = explicitMember()) {
                for (int i = 0; i < 3; i++) consumer.acknowledge(receive(consumer).get(0), AcknowledgeType.RELEASE);
                receiveNothing(consumer);
            }
        });
        behaviour("records that were often released come in smaller portions", 1, () -> {
            write("a", "b", "c", "d");
            try (var consumer = explicitMember()) {
                for (int i = 0; i < 8; i++) {
                    for (var record : receive(consumer)) consumer.acknowledge(record, AcknowledgeType.RELEASE);
                    consumer.commitSync();
                }
            }
        });
        for (String isolation : List.of("read_uncommitted", "read_committed"))
            behaviour("transactions with " + isolation, 1, () -> {
                setGroupConfig("share.isolation.level", isolation);
                writeTransaction("aborted", false);
                writeTransaction("committed", true);
                write("last");
                try (var consumer = member()) {
                    receiveUntilLast(consumer);
                }
            });
        behaviour("a consumer cannot join a share group", 1, () -> {
            write("a");
            try (var sharing = member(); var consumer = consumer()) {
                receive(sharing);
                consumer.subscribe(List.of(name));
                attempt("poll", () -> consumer.poll(ms(5000)));
            }
        });
        behaviour("a share consumer cannot join a consumer group", 1, () -> {
            try (var consumer = consumer(); var sharing = shareConsumer()) {
                consumer.subscribe(List.of(name));
                own(consumer, 1);
                sharing.subscribe(List.of(name));
                attempt("poll", () -> sharing.poll(ms(5000)));
            }
        });
        behaviour("settings that a share consumer refuses", 0, () -> {
            attempt("auto.offset.reset", () -> shareConsumer("auto.offset.reset", "earliest"));
            attempt("no group", () -> shareConsumer("group.id", null));
            attempt("mode", () -> shareConsumer("share.acknowledgement.mode", "manual"));
        });
        exit();
    }
}
