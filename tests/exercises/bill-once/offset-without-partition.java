// With a second partition, its offset 0 counts as seen and is never billed.
// Problem: was never billed
// Faults: none
while (running) {
    for (var r : consumer.poll(Duration.ofMillis(200))) {
        db.begin();
        if (db.insertIfAbsent("seen", "" + r.offset(), "1")) db.insert("bills", r.value(), "charged");
        db.commit();
    }
    consumer.commitSync();
}
