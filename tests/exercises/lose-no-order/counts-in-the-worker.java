// A worker that starts late has not counted its batch yet when the main thread looks.
// Problem: was never billed
// Faults: shutdown, crash
var busy = new AtomicBoolean();
Thread.setDefaultUncaughtExceptionHandler((thread, e) -> Runtime.getRuntime().halt(1));
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    new Thread(() -> {
        busy.set(true);
        records.forEach(record -> handle(record));
        busy.set(false);
    }).start();
    Thread.sleep(1);
    while (busy.get()) Thread.sleep(100);
    consumer.commitSync();
}
