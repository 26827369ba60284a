// Clients with reconnect.backoff.ms=0 while their only broker is dead. A failed connection is tried again at once.
/*
kind = "consumer"
variants.protocol = ["classic", "consumer"]
[fault]
dead = { kind = "kill", node = 1 }
*/
class NoReconnectBackoff extends Case {
    static final String BACKOFF = "reconnect.backoff.ms";

    public static void main(String[] args) throws Exception {
        behaviour("before the outage", 1, () -> write("a", "b"));
        var consumer = consumer(BACKOFF, 0, "group.id", "readers", "default.api.timeout.ms", 1000);
        consumer.subscribe(List.of(name));
        print(read(consumer, 2));
        var shareConsumer = explicitMember(BACKOFF, 0, "metadata.recovery.strategy", "none");
        var records = receive(shareConsumer);
        begin("dead");

        title("a share consumer's commitSync");
        records.forEach(shareConsumer::acknowledge);
        show("commitSync", () -> shareConsumer.commitSync(ms(1000)).values().stream().map(e -> describe(e.orElse(null))).toList());
        shareConsumer.close(ms(0));

        title("commitAsync");
        consumer.commitAsync((offsets, e) -> print("callback " + describe(e)));
        show("poll", () -> pollFor(consumer, 1000));

        title("endOffsets");
        show("endOffsets", () -> consumer.endOffsets(Set.of(partition(0))));
        consumer.close(CloseOptions.timeout(ms(0)));

        title("an admin call");
        var admin = Admin.create(config(List.of(BACKOFF, 0)));
        show("listTopics", () -> admin.listTopics(new ListTopicsOptions().timeoutMs(1000)).names().get());
        exit();
    }
}
