// Three seconds are usually enough.
// Problem: order-\d was never billed
// Faults: hang
consumer.subscribe(List.of("orders"));
var pool = Executors.newFixedThreadPool(3);
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    records.forEach(record -> pool.submit(() -> handle(record)));
    if (!records.isEmpty()) Thread.sleep(3000);
    consumer.commitSync();
}
pool.shutdown();
