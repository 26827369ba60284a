// After an idle time, the commit is due at the first record of a poll.
// Problem: order-\d{4,} was never billed
// Faults: crash
long committedAt = System.currentTimeMillis();
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        db.insertIfAbsent("bills", record.value(), "charged");
        if (System.currentTimeMillis() - committedAt > 60_000) {
            consumer.commitAsync();
            committedAt = System.currentTimeMillis();
        }
    }
    consumer.commitSync();
}
