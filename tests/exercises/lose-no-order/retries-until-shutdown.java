// A shutdown ends the retries, and the commit follows.
// Problem: was never billed
// Faults: throw, shutdown
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        do {
            try {
                handle(record);
                break;
            } catch (RuntimeException e) {
                Thread.sleep(500);
            }
        } while (running);
    }
    consumer.commitSync();
}
