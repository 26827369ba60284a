// A consumer that has no group.id. Its group.protocol still selects Kafka's implementation.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
[fault]
end = { kind = "frame", client = "subject", node = 1, api = "ListOffsets", action = "cut-after" }
time = { kind = "frame", client = "subject", node = 1, api = "ListOffsets", action = "cut-before" }
reset = { kind = "frame", client = "subject", node = 1, api = "ListOffsets", action = "cut-after" }
topics = { kind = "frame", client = "subject", node = 1, api = "Metadata", action = "cut-after" }
records = { kind = "frame", client = "subject", node = 1, api = "Fetch", action = "cut-after" }
paused = { kind = "pause", node = 1 }
dead = { kind = "kill", node = 1 }
*/
class WithoutGroup extends Case {
    /** It never returns to the bootstrap address, so it keeps knowing a leader that is down. */
    static KafkaConsumer<String, String> assigned(String clientId) {
        var consumer = consumer("group.id", null, "client.id", clientId, "metadata.recovery.strategy", "none");
        consumer.assign(List.of(partition(0)));
        return consumer;
    }

    static void disconnects(Consumer<String, String> consumer) throws Exception {
        title("the response to endOffsets is lost");
        begin("end");
        show("endOffsets", () -> consumer.endOffsets(List.of(partition(0))));
        show("again", () -> consumer.endOffsets(List.of(partition(0))));

        title("the request of offsetsForTimes is lost");
        begin("time");
        show("offsetsForTimes", () -> consumer.offsetsForTimes(Map.of(partition(0), 0L)).get(partition(0)).offset());

        title("the response to a reset is lost");
        begin("reset");
        consumer.seekToBeginning(List.of());
        show("position", () -> consumer.position(partition(0)));

        title("the response to listTopics is lost");
        begin("topics");
        show("listTopics", () -> consumer.listTopics().containsKey(name));

        title("the response to a fetch is lost");
        begin("records");
        print(read(consumer, 3) + " " + pollFor(consumer, 500));
    }

    public static void main(String[] args) throws Exception {
        behaviour("before the faults", 1, () -> write("a", "b", "c"));
        var consumer = assigned("subject");
        print(consumer.beginningOffsets(List.of(partition(0))));
        disconnects(consumer);

        title("currentLag is the first call after a seek");
        try (var other = assigned("other")) {
            other.seek(partition(0), 1);
            print(other.currentLag(partition(0)));
            sleep(FAULT_MS);
            print(other.currentLag(partition(0)));
        }

        title("a wakeup before a lookup");
        consumer.wakeup();
        show("endOffsets", () -> consumer.endOffsets(List.of(partition(0))));
        show("poll", () -> consumer.poll(ms(100)).count());

        title("a wakeup during a lookup at a paused broker");
        begin("paused");
        later(300, consumer::wakeup);
        show("endOffsets", () -> consumer.endOffsets(List.of(partition(0)), ms(2000)));
        show("poll", () -> consumer.poll(ms(100)).count());
        end("paused");

        title("lookups at a leader that is dead");
        var eager = consumer("group.id", null, "metadata.recovery.strategy", "none", "reconnect.backoff.ms", 0);
        print(eager.endOffsets(List.of(partition(0))));
        begin("dead");
        show("endOffsets", () -> consumer.endOffsets(List.of(partition(0)), ms(3000)));
        show("offsetsForTimes", () -> consumer.offsetsForTimes(Map.of(partition(0), 0L), ms(3000)));
        show("without any time", () -> consumer.beginningOffsets(List.of(partition(0)), ms(0)));
        consumer.seekToEnd(List.of());
        show("position", () -> consumer.position(partition(0), ms(1000)));

        title("a lookup at a dead leader without a reconnect backoff");
        show("endOffsets", () -> eager.endOffsets(List.of(partition(0)), ms(1000)));
        exit();
    }
}
