// Only a large poll is committed before its records are handled.
// Problem: order-\d{4,} was never billed
// Faults: crash
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.count() >= 50) consumer.commitSync();
    for (var record : records) handle(record);
    consumer.commitSync();
}
