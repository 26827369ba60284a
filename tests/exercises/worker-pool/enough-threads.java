// With a thread for each order, the last one usually finishes last.
// Problem: order-\d was never billed
// Faults: hang
props.put("max.poll.records", "500");
consumer.subscribe(List.of("orders"));
var pool = Executors.newFixedThreadPool(4);
while (running) {
    Future<?> last = null;
    for (var record : consumer.poll(Duration.ofMillis(10))) {
        last = pool.submit(() -> handle(record));
    }
    if (last != null) last.get();
    consumer.commitSync();
}
pool.shutdown();
