// Each order has its own key, so a customer's orders are spread over the partitions.
// Problem: (ann|bob)-\d is out of sequence
// Faults: none
props.put("enable.idempotence", "true");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (Order order : orders) {
        producer.send(new ProducerRecord<>("orders", order.id(), order.id()));
    }
}
