// The last order that was submitted need not be the last to finish.
// Problem: order-\d was never billed
// Faults: crash
consumer.subscribe(List.of("orders"));
var pool = Executors.newFixedThreadPool(3);
while (running) {
    Future<?> last = null;
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        last = pool.submit(() -> handle(record));
    }
    if (last != null) last.get();
    consumer.commitSync();
}
pool.shutdown();
