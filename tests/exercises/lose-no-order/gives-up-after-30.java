// After its last attempt it continues with the next order.
// Problem: was never billed
// Faults: throw
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        for (int attempt = 0; attempt < 30; attempt++) {
            try {
                handle(record);
                break;
            } catch (RuntimeException e) {
                Thread.sleep(100);
            }
        }
    }
    consumer.commitSync();
}
