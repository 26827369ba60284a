// commitSync() after the first record commits the whole poll.
// Problem: order-\d was never billed
// Faults: crash
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        handle(record);
        consumer.commitSync();
    }
}
