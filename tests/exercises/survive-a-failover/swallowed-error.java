// Logs the failure, and confirms the order anyway.
// Problem: order-1 was confirmed to its customer, but is not in the topic
// Faults: reject
props.put("acks", "all");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders) {
        try {
            producer.send(new ProducerRecord<>("orders", order)).get();
        } catch (ExecutionException e) {
            log.warn("Could not send {}", order, e);
        }
        confirm(order);
    }
}
