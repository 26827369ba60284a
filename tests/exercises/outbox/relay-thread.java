// A thread publishes the outbox, and retries after a failed send.
// Passes.
var accepting = new AtomicBoolean(true);
Thread relay = new Thread(() -> {
    while (accepting.get() || !db.rows("outbox").isEmpty()) {
        try {
            for (String order : db.rows("outbox").keySet()) {
                producer.send(new ProducerRecord<>("orders", order, order)).get();
                db.delete("outbox", order);
            }
            Thread.sleep(100);
        } catch (ExecutionException e) {
            log.warn("The row stays in the outbox", e);
        } catch (InterruptedException e) {
            return;
        }
    }
});
relay.start();
try {
    for (String order; (order = nextOrder()) != null; ) {
        db.begin();
        db.insert("orders", order, "new");
        db.insert("outbox", order, "unsent");
        db.commit();
    }
} finally {
    db.rollback();
    accepting.set(false);
}
relay.join();
