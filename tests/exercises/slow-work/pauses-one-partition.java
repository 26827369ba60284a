// The other partition still delivers records, and their task replaces the one that is awaited.
// Problem: order-\d was never billed
// Faults: hang
CompletableFuture<Void> work = null;
while (running) {
    var records = consumer.poll(Duration.ofMillis(10));
    if (!records.isEmpty()) {
        consumer.pause(records.partitions());
        work = CompletableFuture.runAsync(() -> records.forEach(record -> handle(record)));
    } else if (work != null && work.isDone()) {
        work = null;
        consumer.commitSync();
        consumer.resume(consumer.paused());
    }
}
