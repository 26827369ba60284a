// commitSync() is not part of the transaction, wherever it is called.
// Problem: invoice-1 was never written
// Faults: crash
consumer.subscribe(List.of("orders"));
producer.initTransactions();
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    producer.beginTransaction();
    records.forEach(record -> producer.send(invoiceFor(record)));
    consumer.commitSync();
    producer.commitTransaction();
}
