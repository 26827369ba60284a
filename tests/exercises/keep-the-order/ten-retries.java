// Too few replicas for a minute: the retries run out, and nothing reads the result.
// Problem: never reached the topic
// Faults: retriable-error
props.put("enable.idempotence", "false");
props.put("max.in.flight.requests.per.connection", "1");
props.put("retries", "10");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (Order order : orders) producer.send(new ProducerRecord<>("orders", order.customer(), order.id()));
}
