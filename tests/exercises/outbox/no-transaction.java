// The process can crash between the two rows.
// Problem: order-1 is in the table, but was never published
// Faults: crash
for (String order; (order = nextOrder()) != null; ) {
    db.insert("orders", order, "new");
    db.insert("outbox", order, "unsent");
}
for (String order : db.rows("outbox").keySet()) {
    producer.send(new ProducerRecord<>("orders", order)).get();
    db.delete("outbox", order);
}
