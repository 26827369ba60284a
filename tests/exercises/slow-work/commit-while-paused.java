// commitSync() commits the records that the worker has not finished.
// Problem: order-2 was never billed
// Faults: crash
var worker = Executors.newSingleThreadExecutor();
Future<?> work = null;
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (!records.isEmpty()) {
        consumer.pause(consumer.assignment());
        work = worker.submit(() -> records.forEach(record -> handle(record)));
    } else if (work != null && work.isDone()) {
        consumer.resume(consumer.paused());
    }
    consumer.commitSync();
}
worker.shutdown();
