// The set is empty after a restart.
// Problem: order-1 was billed twice
// Faults: crash
Set<String> billed = new HashSet<>();
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        if (billed.add(record.value())) db.insert("bills", record.value(), "charged");
    }
    consumer.commitSync();
}
