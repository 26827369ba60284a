// handle throws once; the order is logged, committed and never billed.
// Problem: was never billed
// Faults: throw
while (running) {
    for (var r : consumer.poll(Duration.ofMillis(200))) {
        try { handle(r); } catch (Exception e) { log.error("消费失败", e); }
    }
    consumer.commitSync();
}
