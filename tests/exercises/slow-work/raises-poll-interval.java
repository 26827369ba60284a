// The member stays in its group, but the task asks for a poll each second.
// Problem: did not poll for 1\d\d\d ms. This exercise requires a poll each second, whatever `max.poll.interval.ms` is
// Faults: none
props.put("max.poll.interval.ms", "60000");
props.put("max.poll.records", "1");
while (running) {
    consumer.poll(Duration.ofMillis(200)).forEach(record -> handle(record));
    consumer.commitSync();
}
