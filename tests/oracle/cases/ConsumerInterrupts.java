// Thread.interrupt() before and during each blocking call of a consumer.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
fault.paused = { kind = "pause", node = 1 }
*/
class ConsumerInterrupts extends Case {
    /** A member that has read both records. */
    static KafkaConsumer<String, String> reader(String group) throws Exception {
        var consumer = consumer("group.id", group, "default.api.timeout.ms", 5000);
        consumer.subscribe(List.of(name), new Listener());
        read(consumer, 2);
        consumer.commitSync(ms(PATIENCE_MS));
        return consumer;
    }

    /** The calls that wait for a response. */
    static Map<String, Action> requests(Consumer<String, String> consumer) {
        var partitions = Set.of(partition(0));

        Map<String, Action> calls = new LinkedHashMap<>();
        calls.put("poll", () -> consumer.poll(ms(5000)));
        calls.put("commitSync", () -> consumer.commitSync(offset(1)));
        calls.put("committed", () -> consumer.committed(partitions));
        calls.put("beginningOffsets", () -> consumer.beginningOffsets(partitions));
        calls.put("offsetsForTimes", () -> consumer.offsetsForTimes(Map.of(partition(0), 0L)));
        calls.put("listTopics", () -> consumer.listTopics());
        calls.put("partitionsFor", () -> consumer.partitionsFor("other"));
        return calls;
    }

    public static void main(String[] args) throws Exception {
        behaviour("before the interrupts", 1, () -> write("a", "b"));
        var partitions = Set.of(partition(0));
        var first = reader("first");
        var second = reader("second");
        var leaving = reader("leaving");
        var closing = reader("closing");

        requests(first).forEach(Case::interruptBefore);
        interruptBefore("a known position", () -> first.position(partition(0)));
        interruptBefore("commitAsync", () -> first.commitAsync());
        interruptBefore("seek", () -> first.seek(partition(0), 1));
        interruptBefore("pause", () -> first.pause(partitions));
        interruptBefore("resume", () -> first.resume(partitions));
        interruptBefore("currentLag", () -> first.currentLag(partition(0)));
        interruptBefore("subscribe", () -> first.subscribe(List.of(name), new Listener()));

        title("the consumer works after the interrupts");
        show("poll", () -> read(first, 1));
        attempt("commitSync", () -> first.commitSync());
        interruptBefore("unsubscribe", first::unsubscribe);

        title("the broker is paused");
        begin("paused");
        for (var call : requests(second).entrySet()) interruptDuring(call.getKey(), call.getValue());
        second.seekToBeginning(partitions);
        interruptDuring("position", () -> second.position(partition(0)));
        interruptDuring("unsubscribe", leaving::unsubscribe);
        interruptDuring("close", closing::close);

        title("the consumer works after the pause");
        end("paused");
        show("poll", () -> read(second, 2));
        attempt("commitSync", () -> second.commitSync());
        attempt("poll of the closed consumer", () -> closing.poll(ms(0)));
        exit();
    }
}
