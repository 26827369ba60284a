// The relay runs during a slow transaction, and after the last statement.
// Passes.
var accepting = new AtomicBoolean(true);
var relay = Executors.newSingleThreadScheduledExecutor();
relay.scheduleWithFixedDelay(() -> {
    boolean isLast = !accepting.get();
    try {
        for (String order : db.rows("outbox").keySet()) {
            producer.send(new ProducerRecord<>("orders", order)).get();
            db.delete("outbox", order);
        }
        if (isLast) relay.shutdown();
    } catch (Exception e) {
        log.warn("The row stays in the outbox", e);
    }
}, 0, 80, TimeUnit.MILLISECONDS);
try {
    for (String order; (order = nextOrder()) != null; ) {
        db.begin();
        db.insert("outbox", order, "unsent");
        Thread.sleep(100);
        db.insert("orders", order, "new");
        db.commit();
    }
} finally {
    db.rollback();
    accepting.set(false);
}
