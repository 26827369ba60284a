// A share consumer's connection closes in place of a request or a response.
/*
kind = "share-consumer"
[fault]
sync-commit = { kind = "frame", client = "subject", node = 1, api = "ShareAcknowledge", action = "cut-after" }
async-commit = { kind = "frame", client = "subject", node = 1, api = "ShareAcknowledge", action = "cut-after" }
request = { kind = "frame", client = "subject", node = 1, api = "ShareAcknowledge", action = "cut-before" }
fetch = { kind = "frame", client = "subject", node = 1, api = "ShareFetch", action = "cut-after" }
heartbeat = { kind = "frame", client = "subject", node = 1, api = "ShareGroupHeartbeat", action = "cut-after" }
close = { kind = "frame", client = "subject", node = 1, api = "ShareAcknowledge", action = "cut-after" }
*/
class ShareDisconnects extends Case {
    /** Acknowledges what a new poll returns, without committing it. */
    static void take(ShareConsumer<String, String> consumer) throws Exception { receive(consumer).forEach(consumer::acknowledge); }

    /** Accepts records for two seconds, and prints them with their delivery counts. */
    static void drain(ShareConsumer<String, String> consumer) {
        List<String> records = new ArrayList<>();
        for (int i = 0; i < 20; i++)
            for (var record : consumer.poll(ms(100))) {
                records.add(text(record) + "#" + record.deliveryCount().get());
                consumer.acknowledge(record);
            }
        print("delivered again: " + records);
    }

    public static void main(String[] args) throws Exception {
        behaviour("the response to commitSync is lost", 1, () -> write("a"));
        var consumer = explicitMember("client.id", "subject");
        consumer.setAcknowledgementCommitCallback((offsets, e) -> {
            offsets.values().forEach(all -> print("callback " + sorted(all) + " " + describe(e)));
        });
        take(consumer);
        begin("sync-commit");
        commit(consumer);
        drain(consumer);

        title("the response to commitAsync is lost");
        write("b");
        take(consumer);
        begin("async-commit");
        consumer.commitAsync();
        drain(consumer);

        title("the request of commitSync is lost");
        write("c");
        take(consumer);
        begin("request");
        commit(consumer);
        drain(consumer);

        title("the response to a fetch with acknowledgements is lost");
        write("d");
        take(consumer);
        begin("fetch");
        drain(consumer);

        title("the response to a heartbeat is lost");
        write("e");
        take(consumer);
        begin("heartbeat");
        commit(consumer);
        drain(consumer);

        title("the response to close is lost");
        write("f", "g");
        consumer.acknowledge(receive(consumer).get(0));
        begin("close");
        attempt("close", () -> consumer.close(ms(3000)));
        receive(member());
        exit();
    }
}
