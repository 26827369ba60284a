// After a slow call, the periodic commit comes in the middle of a poll.
// Problem: was never billed
// Faults: hang
while (running) {
    long polledAt = System.currentTimeMillis();
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        handle(record);
        if (System.currentTimeMillis() - polledAt > 5000) consumer.commitSync();
    }
    consumer.commitSync();
}
