// Without retries, the batches in flight on a closed connection are lost.
// Problem: (ann|bob)-\d never reached the topic
// Faults: lost-response
props.put("enable.idempotence", "false");
props.put("retries", "0");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (Order order : orders) {
        producer.send(new ProducerRecord<>("orders", order.customer(), order.id()));
    }
}
