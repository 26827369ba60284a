// Waits for each order before it submits the next.
// Problem: bills only 1 order at a time
// Faults: none
consumer.subscribe(List.of("orders"));
var pool = Executors.newFixedThreadPool(3);
try {
    while (running) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
            pool.submit(() -> handle(record)).get();
        }
        consumer.commitSync();
    }
} finally {
    pool.shutdown();
}
