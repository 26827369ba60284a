// How a share consumer subscribes and acknowledges, on a healthy broker.
/*
kind = "consumer"
cluster.config = { "auto.create.topics.enable" = false, "group.share.min.record.lock.duration.ms" = 1000 }
*/
class Acknowledgements extends Case {
    static void printCommits(ShareConsumer<String, String> consumer) {
        consumer.setAcknowledgementCommitCallback((offsets, e) -> {
            offsets.forEach((part, all) -> print("callback " + part.topicPartition() + " " + sorted(all) + " " + describe(e)));
        });
    }

    public static void main(String[] args) {
        behaviour("a poll needs a subscription", 1, () -> {
            try (var consumer = shareConsumer()) {
                attempt("at first", () -> consumer.poll(ms(100)));
                consumer.subscribe(List.of(name));
                receiveNothing(consumer);
                consumer.unsubscribe();
                print(consumer.subscription());
                attempt("after unsubscribe", () -> consumer.poll(ms(100)));
                consumer.subscribe(List.of(name));
                consumer.subscribe(List.of());
                attempt("after an empty subscription", () -> consumer.poll(ms(100)));
            }
        });
        behaviour("an invalid topic", 0, () -> {
            try (var consumer = shareConsumer()) {
                consumer.subscribe(List.of("no such name"));
                attempt("poll", () -> consumer.poll(ms(5000)));
            }
        });
        behaviour("the next poll accepts implicitly", 1, () -> {
            write("a", "b");
            try (var consumer = member()) {
                printCommits(consumer);
                var records = receive(consumer);
                attempt("acknowledge", () -> consumer.acknowledge(records.get(0)));
                receiveNothing(consumer);
            }
        });
        behaviour("commitSync accepts implicitly", 1, () -> {
            write("a");
            try (var consumer = member()) {
                printCommits(consumer);
                receive(consumer);
                commit(consumer);
                commit(consumer);
            }
        });
        behaviour("closing releases what was accepted only implicitly", 1, () -> {
            write("a");
            for (int i = 0; i < 2; i++)
                try (var consumer = member()) {
                    printCommits(consumer);
                    receive(consumer);
                }
        });
        behaviour("accept, release and reject", 1, () -> {
            write("a", "b", "c");
            try (var consumer = explicitMember()) {
                var records = receive(consumer);
                consumer.acknowledge(records.get(0));
                consumer.acknowledge(records.get(1), AcknowledgeType.RELEASE);
                consumer.acknowledge(records.get(2), AcknowledgeType.REJECT);
                commit(consumer);
                receive(consumer).forEach(consumer::acknowledge);
                receiveNothing(consumer);
            }
        });
        behaviour("a poll needs every record acknowledged", 1, () -> {
            write("a", "b");
            try (var consumer = explicitMember()) {
                var records = receive(consumer);
                consumer.acknowledge(records.get(0));
                attempt("poll", () -> consumer.poll(ms(100)));
                commit(consumer);
                attempt("poll after the commit", () -> consumer.poll(ms(100)));
                consumer.acknowledge(records.get(1));
                receiveNothing(consumer);
            }
        });
        behaviour("the last acknowledgement of a record counts", 1, () -> {
            write("a");
            try (var consumer = explicitMember()) {
                var record = receive(consumer).get(0);
                consumer.acknowledge(record, AcknowledgeType.RELEASE);
                consumer.acknowledge(record, AcknowledgeType.ACCEPT);
                receiveNothing(consumer);
                attempt("after the next poll", () -> consumer.acknowledge(record));
            }
        });
        behaviour("closing commits what was acknowledged, and releases the rest", 1, () -> {
            write("a", "b");
            try (var consumer = explicitMember()) {
                printCommits(consumer);
                consumer.acknowledge(receive(consumer).get(0));
            }
            try (var consumer = explicitMember()) {
                receive(consumer);
            }
        });
        behaviour("commitAsync reports in a later poll", 1, () -> {
            write("a");
            try (var consumer = explicitMember()) {
                printCommits(consumer);
                receive(consumer).forEach(consumer::acknowledge);
                attempt("commitAsync", consumer::commitAsync);
                receiveNothing(consumer);
            }
        });
        behaviour("an acknowledgement after the lock has expired", 1, () -> {
            setGroupConfig("share.record.lock.duration.ms", "1000");
            write("a");
            try (var consumer = explicitMember()) {
                receive(consumer).forEach(consumer::acknowledge);
                sleep(2500);
                commit(consumer);
                receive(consumer);
            }
        });
        behaviour("a renewed record is returned again", 1, () -> {
            write("a", "b");
            try (var consumer = explicitMember()) {
                var records = receive(consumer);
                consumer.acknowledge(records.get(0), AcknowledgeType.RENEW);
                consumer.acknowledge(records.get(1));
                commit(consumer);
                receive(consumer).forEach(consumer::acknowledge);
                commit(consumer);
            }
        });
        behaviour("a group that forbids renewing", 1, () -> {
            setGroupConfig("share.renew.acknowledge.enable", "false");
            write("a");
            try (var consumer = explicitMember()) {
                consumer.acknowledge(receive(consumer).get(0), AcknowledgeType.RENEW);
                commit(consumer);
            }
        });
        behaviour("a callback must not use the consumer", 1, () -> {
            write("a");
            try (var consumer = member()) {
                consumer.setAcknowledgementCommitCallback((offsets, e) -> attempt("poll", () -> consumer.poll(ms(0))));
                receive(consumer);
                receiveNothing(consumer);
            }
        });
        behaviour("a callback throws", 1, () -> {
            write("a");
            try (var consumer = member()) {
                consumer.setAcknowledgementCommitCallback((offsets, e) -> {
                    throw new IllegalArgumentException("mine");
                });
                receive(consumer);
                attempt("polls", () -> receiveNothing(consumer));
            }
        });
        behaviour("wakeup and interrupt", 1, () -> {
            write("a");
            try (var consumer = member()) {
                consumer.wakeup();
                attempt("woken", () -> consumer.poll(ms(100)));
                Thread.currentThread().interrupt();
                attempt("interrupted", () -> consumer.poll(ms(100)));
                print(Thread.interrupted());
                receive(consumer);
            }
        });
        behaviour("a commit for a deleted topic", 1, () -> {
            write("a");
            try (var consumer = explicitMember()) {
                receive(consumer).forEach(consumer::acknowledge);
                deleteTopic(name);
                sleep(2000);
                commit(consumer);
            }
        });
        behaviour("calls after close", 1, () -> {
            var consumer = member();
            consumer.close();
            attempt("poll", () -> consumer.poll(ms(0)));
            attempt("commitSync", () -> consumer.commitSync());
            attempt("close", () -> consumer.close());
        });
        exit();
    }
}
