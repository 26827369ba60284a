// With one request in flight, no batch can overtake a retry.
// Passes.
props.put("enable.idempotence", "false");
props.put("max.in.flight.requests.per.connection", "1");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (Order order : orders) {
        producer.send(new ProducerRecord<>("orders", order.customer(), order.id()));
    }
}
