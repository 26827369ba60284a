// The hundredth record ends a poll of three. The two hundredth does not.
// Problem: order-\d+-\d+ was never billed
// Faults: crash
int count = 0;
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        handle(record);
        if (++count % 100 == 0) consumer.commitAsync();
    }
    consumer.commitSync();
}
