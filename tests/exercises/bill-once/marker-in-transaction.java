// Writes the bill and a marker for the record's offset in one database transaction.
// Passes.
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        String id = record.partition() + "@" + record.offset();
        db.begin();
        if (db.insertIfAbsent("processed", id, "done")) {
            db.insert("bills", record.value(), "charged");
        }
        db.commit();
    }
    consumer.commitSync();
}
