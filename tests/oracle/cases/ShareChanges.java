// Share consumers on a healthy broker, while their subscriptions, topics, members and group settings change.
/*
kind = "consumer"
[cluster.config]
"auto.create.topics.enable" = false
"group.share.max.size" = 2
"group.share.min.partition.max.record.locks" = 100
"group.share.min.record.lock.duration.ms" = 1000
*/
class ShareChanges extends Case {
    static void printCommits(ShareConsumer<String, String> consumer) {
        consumer.setAcknowledgementCommitCallback((offsets, e) -> {
            offsets.forEach((part, all) -> print("callback " + part.topicPartition() + " " + sorted(all) + " " + describe(e)));
        });
    }

    /** Acknowledges all records of one poll, and commits. */
    static void settle(ShareConsumer<String, String> consumer, AcknowledgeType type) throws Exception {
        for (var record : receive(consumer)) consumer.acknowledge(record, type);
        consumer.commitSync();
    }

    static TopicPartition otherTopic() throws Exception {
        createTopic(name + "-other", 1);
        return new TopicPartition(name + "-other", 0);
    }

    static void writeAborted(String value) throws Exception {
        try (var producer = producer("transactional.id", name)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, value)).get();
            producer.abortTransaction();
        }
    }

    static void subscriptions() {
        behaviour("a new subscription sends the acknowledgements of the old one", 1, () -> {
            var other = otherTopic();
            write("a");
            try (var consumer = member()) {
                printCommits(consumer);
                receive(consumer);
                consumer.subscribe(List.of(other.topic()));
                receiveNothing(consumer);
                write(other, "b");
                receive(consumer);
            }
        });
        behaviour("unsubscribe with an acknowledged and an unacknowledged record", 1, () -> {
            write("a", "b");
            try (var consumer = explicitMember()) {
                printCommits(consumer);
                var records = receive(consumer);
                consumer.acknowledge(records.get(0));
                attempt("unsubscribe", consumer::unsubscribe);
                attempt("acknowledge", () -> consumer.acknowledge(records.get(1)));
                commit(consumer);
            }
        });
        behaviour("invalid arguments", 1, () -> {
            try (var consumer = explicitMember()) {
                attempt("no topics", () -> consumer.subscribe(null));
                attempt("a blank topic", () -> consumer.subscribe(List.of(" ")));
                attempt("a negative poll", () -> consumer.poll(ms(-1)));
                attempt("a negative commit", () -> consumer.commitSync(ms(-1)));
                attempt("a negative close", () -> consumer.close(ms(-1)));
                attempt("a foreign record", () -> consumer.acknowledge(new ConsumerRecord<>(name, 0, 7, "k", "v")));
                print(consumer.subscription());
            }
        });
        behaviour("a second thread calls during a poll", 1, () -> {
            try (var consumer = member()) {
                later(300, () -> {
                    try {
                        consumer.commitSync();
                    } catch (ConcurrentModificationException e) {
                        print(e.getMessage().split("\\.")[0]);
                    }
                });
                print(consumer.poll(ms(1500)).count());
            }
        });
    }

    static void topics() {
        behaviour("one of two topics is deleted", 1, () -> {
            setGroupConfig("share.record.lock.duration.ms", "4000");
            var other = otherTopic();
            write("a");
            try (var consumer = member()) {
                consumer.subscribe(List.of(name, other.topic()));
                receive(consumer);
                commit(consumer);
                deleteTopic(name);
                write(other, "b");
                receive(consumer);
                commit(consumer);
            }
        });
        for (String call : List.of("poll", "commitAsync", "close"))
            behaviour(call + " with acknowledgements for a deleted topic", 1, () -> {
                write("a");
                try (var consumer = explicitMember()) {
                    printCommits(consumer);
                    receive(consumer).forEach(consumer::acknowledge);
                    deleteTopic(name);
                    sleep(1500);
                    if (call.equals("commitAsync")) consumer.commitAsync();
                    if (!call.equals("close")) receiveNothing(consumer);
                }
            });
        behaviour("a topic is created again while a record is held", 1, () -> {
            write("old");
            try (var consumer = explicitMember()) {
                receive(consumer).forEach(consumer::acknowledge);
                deleteTopic(name);
                createTopic(name, 1);
                write("new");
                sleep(1500);
                commit(consumer);
                receive(consumer);
            }
        });
        behaviour("held records are deleted", 1, () -> {
            write("a", "b");
            try (var consumer = explicitMember()) {
                var records = receive(consumer);
                admin().deleteRecords(Map.of(partition(0), RecordsToDelete.beforeOffset(2))).all().get();
                consumer.acknowledge(records.get(0));
                consumer.acknowledge(records.get(1), AcknowledgeType.RELEASE);
                commit(consumer);
                write("c");
                receive(consumer);
            }
        });
        behaviour("a record has its key, headers, timestamp and leader epoch", 1, () -> {
            try (var producer = producer("compression.type", "gzip")) {
                var record = new ProducerRecord<String, String>(name, 0, 1_700_000_000_000L, "key", null);
                record.headers().add("trace", "7".getBytes()).add("empty", null);
                producer.send(record);
            }
            try (var consumer = member()) {
                print(receive(consumer).get(0));
            }
        });
    }

    static void members() {
        behaviour("a member above group.share.max.size", 1, () -> {
            try (var first = member(); var second = member(); var third = member()) {
                receiveNothing(first);
                receiveNothing(second);
                attempt("poll", () -> third.poll(ms(3000)));
                attempt("next poll", () -> third.poll(ms(500)));
            }
        });
        behaviour("a second member gets what the first has released", 1, () -> {
            write("a", "b");
            try (var first = explicitMember(); var second = explicitMember()) {
                var records = receive(first);
                receiveNothing(second);
                first.acknowledge(records.get(0), AcknowledgeType.RELEASE);
                first.commitAsync();
                receive(second);
                attempt("a record of the other member", () -> second.acknowledge(records.get(1)));
            }
        });
        behaviour("a callback calls wakeup", 1, () -> {
            write("a");
            try (var consumer = member()) {
                consumer.setAcknowledgementCommitCallback((offsets, e) -> consumer.wakeup());
                receive(consumer);
                commit(consumer);
                attempt("poll", () -> consumer.poll(ms(100)));
                attempt("next poll", () -> consumer.poll(ms(100)));
            }
        });
        behaviour("a record is acknowledged after its commit", 1, () -> {
            write("a", "b");
            try (var consumer = explicitMember()) {
                var records = receive(consumer);
                consumer.acknowledge(records.get(0));
                consumer.acknowledge(records.get(1), AcknowledgeType.RENEW);
                commit(consumer);
                attempt("the accepted one", () -> consumer.acknowledge(records.get(0), AcknowledgeType.RELEASE));
                attempt("the renewed one", () -> consumer.acknowledge(records.get(1)));
                commit(consumer);
            }
        });
    }

    static void settings() {
        behaviour("the delivery limit is lowered", 1, () -> {
            write("a");
            try (var consumer = explicitMember()) {
                for (int i = 0; i < 2; i++) settle(consumer, AcknowledgeType.RELEASE);
                var record = receive(consumer).get(0);
                setGroupConfig("share.delivery.count.limit", "2");
                consumer.acknowledge(record, AcknowledgeType.RELEASE);
                receiveNothing(consumer);
            }
        });
        behaviour("the delivery limit is raised", 1, () -> {
            setGroupConfig("share.delivery.count.limit", "2");
            write("a");
            try (var consumer = explicitMember()) {
                settle(consumer, AcknowledgeType.RELEASE);
                var record = receive(consumer).get(0);
                setGroupConfig("share.delivery.count.limit", "3");
                consumer.acknowledge(record, AcknowledgeType.RELEASE);
                settle(consumer, AcknowledgeType.RELEASE);
                receiveNothing(consumer);
            }
        });
        behaviour("closing counts towards the delivery limit", 1, () -> {
            setGroupConfig("share.delivery.count.limit", "2");
            write("a");
            for (int i = 0; i < 2; i++)
                try (var consumer = explicitMember()) {
                    receive(consumer);
                }
            write("b");
            try (var consumer = explicitMember()) {
                receive(consumer);
            }
        });
        behaviour("a released record of an aborted transaction after a change to read_committed", 1, () -> {
            writeAborted("aborted");
            try (var consumer = explicitMember()) {
                var record = receive(consumer).get(0);
                setGroupConfig("share.isolation.level", "read_committed");
                consumer.acknowledge(record, AcknowledgeType.RELEASE);
                commit(consumer);
                write("last");
                receive(consumer);
            }
        });
        behaviour("the limit of locks stops a second member until it is raised", 1, () -> {
            setGroupConfig("share.partition.max.record.locks", "100");
            write(Collections.nCopies(100, "a").toArray(new String[0]));
            try (var first = explicitMember(); var second = explicitMember()) {
                until(() -> first.poll(ms(100)).count() == 100);
                write("last");
                receiveNothing(second);
                setGroupConfig("share.partition.max.record.locks", "200");
                receive(second);
            }
        });
    }

    public static void main(String[] args) {
        subscriptions();
        topics();
        members();
        settings();
        exit();
    }
}
