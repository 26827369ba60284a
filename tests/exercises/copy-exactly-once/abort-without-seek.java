// An abort does not reset the consumer's position, so the next transaction commits past the aborted orders.
// Problem: invoice-1 was never written
// Faults: reject
consumer.subscribe(List.of("orders"));
producer.initTransactions();
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    try {
        producer.beginTransaction();
        records.forEach(record -> producer.send(invoiceFor(record)));
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
    } catch (KafkaException e) {
        producer.abortTransaction();
    }
}
