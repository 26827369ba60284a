// The transaction that ends in the middle of a poll has the offsets of the whole poll.
// Problem: invoice-\d{4,}
// Faults: crash
props.put("transactional.id", "billing-" + UUID.randomUUID());
props.put("transaction.timeout.ms", "10000");
consumer.subscribe(List.of("orders"));
producer.initTransactions();
int count = 0;
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    producer.beginTransaction();
    for (var record : records) {
        producer.send(invoiceFor(record));
        if (++count % 50 == 0) {
            producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
            producer.commitTransaction();
            producer.beginTransaction();
        }
    }
    producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
    producer.commitTransaction();
}
