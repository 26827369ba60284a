// The commit after the 25th result also passes the records that are still in work.
// Problem: order-\d{4,} was never billed
// Faults: crash
consumer.subscribe(List.of("orders"));
var pool = Executors.newFixedThreadPool(3);
int count = 0;
try {
    while (running) {
        List<Future<?>> work = new ArrayList<>();
        for (var record : consumer.poll(Duration.ofMillis(200))) work.add(pool.submit(() -> handle(record)));
        for (Future<?> one : work) {
            one.get();
            if (++count % 25 == 0) consumer.commitSync();
        }
        consumer.commitSync();
    }
} finally {
    pool.shutdown();
}
