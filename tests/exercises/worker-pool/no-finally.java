// An exception skips shutdown(), and the idle threads keep the process alive.
// Problem: was never billed
// Faults: throw
consumer.subscribe(List.of("orders"));
var pool = Executors.newFixedThreadPool(3);
while (running) {
    List<Future<?>> work = new ArrayList<>();
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        work.add(pool.submit(() -> handle(record)));
    }
    for (Future<?> one : work) one.get();
    try {
        consumer.commitSync();
    } catch (CommitFailedException | RebalanceInProgressException e) {
        // The next owner bills these orders again.
    }
}
pool.shutdown();
