// acks=1 silently disables idempotence. The batches in flight on a closed connection are then retried in another order.
// Problem: (ann|bob)-\d is out of sequence
// Faults: lost-response
props.put("acks", "1");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (Order order : orders) {
        producer.send(new ProducerRecord<>("orders", order.customer(), order.id()));
    }
}
