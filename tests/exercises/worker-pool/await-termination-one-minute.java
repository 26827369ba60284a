// One call takes over a minute. awaitTermination returns false, which is ignored; the batch is committed; crash.
// Problem: was never billed
// Faults: hang
consumer.subscribe(List.of("orders"));
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    var pool = Executors.newFixedThreadPool(3);
    for (var r : records) pool.submit(() -> handle(r));
    pool.shutdown();
    pool.awaitTermination(1, TimeUnit.MINUTES);
    consumer.commitSync();
}
