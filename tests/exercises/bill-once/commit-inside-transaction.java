// A crash rolls back the rows, but not the offsets.
// Problem: order-1 was never billed
// Faults: crash
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    db.begin();
    for (var record : records) {
        db.insert("bills", record.value(), "charged");
    }
    consumer.commitSync();
    db.commit();
}
