// A member's calls while its only broker, which is the leader and the coordinator, does not respond.
/*
kind = "consumer"
variants = { protocol = ["classic", "consumer"], state = ["dead", "paused", "cut-off"] }
[fault]
dead = { kind = "kill", node = 1 }
paused = { kind = "pause", node = 1 }
cut-off = { kind = "cut-link", between = [1, "subject"] }
*/
class ConsumerOutage extends Case {
    public static void main(String[] args) throws Exception {
        behaviour("before the outage", 1, () -> write("a", "b"));
        var consumer = consumer("client.id", "subject", "request.timeout.ms", 5000, "default.api.timeout.ms", 1000);
        var partitions = Set.of(partition(0));
        consumer.subscribe(List.of(name), new Listener());
        print(read(consumer, 2));
        consumer.commitSync(ms(PATIENCE_MS));
        begin(Variant.state);

        title("commitAsync");
        attempt("commitAsync", () -> consumer.commitAsync((offsets, e) -> print("callback " + offsets + " " + describe(e))));
        show("poll", () -> pollFor(consumer, 8000));
        title("commitSync");
        attempt("commitSync", () -> consumer.commitSync());
        title("committed");
        show("committed", () -> consumer.committed(partitions));
        title("endOffsets");
        show("endOffsets", () -> consumer.endOffsets(partitions));
        title("offsetsForTimes");
        show("offsetsForTimes", () -> consumer.offsetsForTimes(Map.of(partition(0), 0L)));
        title("listTopics");
        show("listTopics", () -> consumer.listTopics());
        title("partitionsFor");
        show("partitionsFor", () -> consumer.partitionsFor("other"));
        title("position");
        show("known", () -> consumer.position(partition(0)));
        attempt("seekToBeginning", () -> consumer.seekToBeginning(partitions));
        show("after seekToBeginning", () -> consumer.position(partition(0)));
        title("close");
        attempt("close", () -> consumer.close(CloseOptions.timeout(ms(1000))));
        exit();
    }
}
