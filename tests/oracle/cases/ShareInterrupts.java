// Thread.interrupt() and wakeup() before and during each blocking call of a share consumer.
/*
kind = "consumer"
fault.paused = { kind = "pause", node = 1 }
*/
class ShareInterrupts extends Case {
    /** The only member of a new group. It has acknowledged a record, but has not committed. */
    static KafkaShareConsumer<String, String> acknowledging(String group) throws Exception {
        name = group;
        var consumer = explicitMember();
        consumer.subscribe(List.of("orders"));
        receive(consumer).forEach(consumer::acknowledge);
        return consumer;
    }

    static void resume(String event, ShareConsumer<String, String> consumer) {
        title("the consumer works after " + event);
        attempt("poll", () -> receive(consumer).forEach(consumer::acknowledge));
        commit(consumer);
    }

    public static void main(String[] args) throws Exception {
        title("before the interrupts");
        createTopic("orders", 1);
        write(new TopicPartition("orders", 0), "a");
        var first = acknowledging("first");
        var second = acknowledging("second");
        var third = acknowledging("third");
        var polling = acknowledging("polling");
        var committing = acknowledging("committing");
        var woken = acknowledging("woken");
        var leaving = acknowledging("leaving");
        var closing = acknowledging("closing");

        interruptBefore("commitSync", first::commitSync);
        interruptBefore("commitSync without acknowledgements", first::commitSync);
        interruptBefore("commitAsync", second::commitAsync);
        interruptBefore("subscribe", () -> second.subscribe(List.of("orders")));
        interruptBefore("unsubscribe", second::unsubscribe);
        interruptBefore("close", third::close);
        attempt("poll", () -> third.poll(ms(0)));

        title("the broker is paused");
        begin("paused");
        interruptDuring("poll", () -> polling.poll(ms(5000)));
        interruptDuring("commitSync", committing::commitSync);
        interruptDuring("unsubscribe", leaving::unsubscribe);
        interruptDuring("close", closing::close);

        title("commitSync is woken");
        later(400, woken::wakeup);
        attempt("commitSync", () -> woken.commitSync(ms(2000)));
        attempt("poll", () -> woken.poll(ms(100)));

        title("poll is woken");
        later(400, woken::wakeup);
        attempt("poll", () -> woken.poll(ms(2000)));

        title("the broker resumes");
        end("paused");
        write(new TopicPartition("orders", 0), "b");
        resume("an interrupted poll", polling);
        resume("an interrupted commitSync", committing);
        resume("two wakeups", woken);
        exit();
    }
}
