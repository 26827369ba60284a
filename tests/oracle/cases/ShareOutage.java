// A share consumer's calls while only the partition's leader, or only the coordinators, do not respond.
/*
kind = "share-consumer"
variants.state = ["dead-leader", "paused-leader", "cut-off-leader", "dead-coordinator", "paused-coordinator", "cut-off-coordinator"]
cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { id = 100, roles = ["controller"] }]
cluster.config = { "broker.session.timeout.ms" = 20000, "group.share.record.lock.duration.ms" = 60000 }
topic = [
  { name = "orders", assignment = [[1]] },
  { name = "__consumer_offsets", assignment = [[2]] },
  { name = "__share_group_state", assignment = [[2]] },
]
[fault]
dead-leader = { kind = "kill", node = 1 }
paused-leader = { kind = "pause", node = 1 }
cut-off-leader = { kind = "cut-link", between = [1, "subject"] }
dead-coordinator = { kind = "kill", node = 2 }
paused-coordinator = { kind = "pause", node = 2 }
cut-off-coordinator = { kind = "cut-link", between = [2, "subject"] }
*/
class ShareOutage extends Case {
    /** Joins a group that starts at the first record, and prints each offset of each callback. */
    static KafkaShareConsumer<String, String> join(String group, String clientId) throws Exception {
        name = group;
        var consumer = explicitMember("client.id", clientId, "request.timeout.ms", 6000);
        consumer.subscribe(List.of("orders"));
        consumer.setAcknowledgementCommitCallback((offsets, e) -> {
            for (var all : offsets.values()) sorted(all).forEach(offset -> print("callback " + offset + " " + describe(e)));
        });
        return consumer;
    }

    static void commitWithin(ShareConsumer<String, String> consumer, long millis) {
        show("commitSync", () -> consumer.commitSync(ms(millis)).values().stream().map(e -> describe(e.orElse(null))).toList());
    }

    public static void main(String[] args) throws Exception {
        var orders = new TopicPartition("orders", 0);

        title("before the outage");
        write(orders, "a", "b", "c");
        var consumer = join("orders", "subject");
        var records = receive(consumer);
        var leaving = join("leaving", "leaving");
        var recordsOfLeaving = receive(leaving);
        begin(Variant.state);

        title("commitSync");
        consumer.acknowledge(records.get(0));
        commitWithin(consumer, 1000);

        title("commitAsync and poll");
        consumer.acknowledge(records.get(1));
        attempt("commitAsync", consumer::commitAsync);
        consumer.acknowledge(records.get(2));
        attempt("polls", () -> {
            for (int i = 0; i < 80; i++) consumer.poll(ms(100)).forEach(record -> print(text(record)));
        });

        if (!Variant.state.startsWith("cut-off")) {
            title("close");
            leaving.acknowledge(recordsOfLeaving.get(0));
            attempt("close", () -> leaving.close(ms(1000)));
        }

        title("after the outage");
        end(Variant.state);
        write(orders, "last");
        List<String> values = new ArrayList<>();
        until(() -> values.contains("last"), () -> consumer.poll(ms(100)).forEach(record -> {
            values.add(record.value());
            consumer.acknowledge(record);
        }));
        print(values);
        commitWithin(consumer, 10_000);
        attempt("close", () -> consumer.close(ms(2000)));
        exit();
    }
}
