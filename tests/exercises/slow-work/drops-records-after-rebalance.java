// A rebalance clears the pause. The inner poll then returns records, which are dropped, and commitSync() commits them.
// Problem: was never billed
// Faults: rebalance
var ex = Executors.newSingleThreadExecutor();
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    consumer.pause(consumer.assignment());
    var f = ex.submit(() -> { for (var r : records) handle(r); });
    while (!f.isDone()) consumer.poll(Duration.ofMillis(200));
    f.get();
    consumer.commitSync();
    consumer.resume(consumer.assignment());
}
