// The hundredth record is in the middle of a poll.
// Problem: order-\d{4,} was never billed
// Faults: crash
int count = 0;
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        handle(record);
        if (++count % 100 == 0) consumer.commitAsync();
    }
    consumer.commitSync();
}
