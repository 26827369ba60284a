// Larger batches make reordering rarer, but under load they fill up too.
// Problem: (ann|bob)-\d is out of sequence
// Faults: lost-response
props.put("enable.idempotence", "false");
props.put("batch.size", "65536");
props.put("linger.ms", "100");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (Order order : orders) {
        producer.send(new ProducerRecord<>("orders", order.customer(), order.id()));
    }
}
