// Only the code that runs after a restart ignores the result of a send.
// Problem: was never published
// Faults: reject
for (String order : db.rows("outbox").keySet()) {
    producer.send(new ProducerRecord<>("orders", order));
    producer.flush();
    db.delete("outbox", order);
}
for (String order; (order = nextOrder()) != null; ) {
    db.begin();
    db.insert("orders", order, "new");
    db.insert("outbox", order, "unsent");
    db.commit();
    producer.send(new ProducerRecord<>("orders", order)).get();
    db.delete("outbox", order);
}
