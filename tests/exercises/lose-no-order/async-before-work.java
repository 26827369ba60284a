// An asynchronous commit also reaches the broker before the work is done.
// Problem: order-\d was never billed
// Faults: crash
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    consumer.commitAsync();
    for (var record : records) {
        handle(record);
    }
}
