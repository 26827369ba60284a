// A crash after the marker makes the next process skip the bill.
// Problem: order-1 was never billed
// Faults: crash
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        if (db.insertIfAbsent("processed", record.value(), "done")) {
            db.insert("bills", record.value(), "charged");
        }
    }
    consumer.commitSync();
}
