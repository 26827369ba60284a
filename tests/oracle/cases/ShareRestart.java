// Share consumers hold records while their only broker restarts, and so lose their sessions.
/*
kind = "consumer"
cluster.config = { "group.share.record.lock.duration.ms" = 60000 }
fault.down = { kind = "shutdown", node = 1 }
*/
class ShareRestart extends Case {
    /** The only member of a new group. It prints each callback. */
    static KafkaShareConsumer<String, String> join(String group, String mode) throws Exception {
        name = group;
        var consumer = member("share.acknowledgement.mode", mode);
        consumer.subscribe(List.of("orders"));
        consumer.setAcknowledgementCommitCallback((offsets, e) -> {
            offsets.values().forEach(all -> print("callback " + sorted(all) + " " + describe(e)));
        });
        return consumer;
    }

    static KafkaShareConsumer<String, String> acknowledging(String group, AcknowledgeType type) throws Exception {
        var consumer = join(group, "explicit");
        for (var record : receive(consumer)) consumer.acknowledge(record, type);
        return consumer;
    }

    public static void main(String[] args) throws Exception {
        var orders = new TopicPartition("orders", 0);

        title("before the restart");
        createTopic("orders", 1);
        write(orders, "a");
        var committed = acknowledging("committed", AcknowledgeType.ACCEPT);
        commit(committed);
        var sync = acknowledging("sync", AcknowledgeType.ACCEPT);
        var async = acknowledging("async", AcknowledgeType.ACCEPT);
        var renewing = acknowledging("renewing", AcknowledgeType.RENEW);
        var closing = acknowledging("closing", AcknowledgeType.ACCEPT);
        var closingEarly = acknowledging("closing-early", AcknowledgeType.ACCEPT);
        var implicit = join("implicit", "implicit");
        receive(implicit);
        begin("down");
        sleep(3000);

        title("close while the broker is down");
        attempt("close", () -> closingEarly.close(ms(1000)));
        end("down");
        admin().listTopics().names().get();
        sleep(5000);

        title("commitSync");
        commit(sync);
        attempt("poll", () -> receive(sync).forEach(sync::acknowledge));
        commit(sync);

        title("commitAsync");
        async.commitAsync();
        attempt("poll", () -> receive(async));

        title("a poll that accepts implicitly");
        attempt("poll", () -> receive(implicit));

        title("a poll that renews a lock");
        attempt("poll", () -> receive(renewing));

        title("close");
        attempt("close", () -> closing.close(ms(3000)));

        title("an accepted record is not delivered again");
        write(orders, "b");
        attempt("poll", () -> receive(committed));
        exit();
    }
}
