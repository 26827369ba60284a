// A crash rolls back the row, but not the record.
// Problem: order-1 was published, but is not in the table
// Faults: crash
for (String order; (order = nextOrder()) != null; ) {
    db.begin();
    db.insert("orders", order, "new");
    producer.send(new ProducerRecord<>("orders", order)).get();
    db.commit();
}
