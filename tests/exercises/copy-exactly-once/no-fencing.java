// A random id and no generation: a process that pauses, loses its partition and continues commits the same invoices as its successor.
// Problem: was written twice
// Faults: pause
props.put("transactional.id", "billing-" + UUID.randomUUID());
props.put("transaction.timeout.ms", "10000");
var p = new KafkaProducer<String, String>(props);
consumer.subscribe(List.of("orders"));
p.initTransactions();
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    p.beginTransaction();
    for (var r : records) p.send(invoiceFor(r));
    p.sendOffsetsToTransaction(records.nextOffsets(), new ConsumerGroupMetadata("billing"));
    p.commitTransaction();
}
