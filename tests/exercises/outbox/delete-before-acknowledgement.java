// The row is deleted while the record is still in the producer's buffer.
// Problem: order-1 is in the table, but was never published
// Faults: crash
for (String order; (order = nextOrder()) != null; ) {
    db.begin();
    db.insert("orders", order, "new");
    db.insert("outbox", order, "unsent");
    db.commit();
}
for (String order : db.rows("outbox").keySet()) {
    producer.send(new ProducerRecord<>("orders", order));
    db.delete("outbox", order);
}
