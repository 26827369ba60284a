// The consumer group protocol on a cluster that has it turned off.
/*
kind = "consumer"
cluster.features = { "group.version" = 0 }
*/
class ProtocolDisabled extends Case {
    public static void main(String[] args) {
        behaviour("poll says what to do", 1, () -> {
            try (var consumer = consumer("group.protocol", "consumer", "heartbeat.interval.ms", null)) {
                consumer.subscribe(List.of(name));
                show("poll", () -> pollFor(consumer, 10_000));
            }
        });
        exit();
    }
}
