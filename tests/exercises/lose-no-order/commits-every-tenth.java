// The tenth record is in the middle of a poll, and commitSync() commits the rest of that poll too.
// Problem: order-\d{4,} was never billed
// Faults: crash
int count = 0;
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        handle(record);
        if (++count % 10 == 0) consumer.commitSync();
    }
    consumer.commitAsync();
}
