// A restarted producer has a new producer id, so the broker sees no duplicate.
// Problem: invoice-1 was written twice
// Faults: crash
props.put("enable.idempotence", "true");
consumer.subscribe(List.of("orders"));
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        producer.send(invoiceFor(record)).get();
    }
    consumer.commitSync();
}
