// A shutdown ends the wait, and the commit follows.
// Problem: was never billed
// Faults: shutdown
props.put("max.poll.records", "1");
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        var work = CompletableFuture.runAsync(() -> handle(record));
        while (running && !work.isDone()) {
            consumer.pause(consumer.assignment());
            for (var early : consumer.poll(Duration.ofMillis(200))) {
                consumer.seek(new TopicPartition(early.topic(), early.partition()), early.offset());
            }
        }
        if (work.isDone()) work.join();
        consumer.commitSync();
        consumer.resume(consumer.assignment());
    }
}
