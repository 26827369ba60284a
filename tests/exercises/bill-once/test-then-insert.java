// Another instance can insert the row between the two calls.
// Problem: order-1 was billed twice
// Faults: pause
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        if (!db.contains("bills", record.value())) db.insert("bills", record.value(), "charged");
    }
    consumer.commitSync();
}
