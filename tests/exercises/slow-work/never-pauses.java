// The executor's queue takes the whole backlog.
// Problem: held 6 unbilled orders
// Faults: none
var worker = Executors.newSingleThreadExecutor();
Future<?> last = null;
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        last = worker.submit(() -> handle(record));
    }
    if (last != null && last.isDone()) consumer.commitSync();
}
worker.shutdown();
