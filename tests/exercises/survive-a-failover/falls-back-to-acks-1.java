// The followers are cut off until the first send has expired, and only the leader gets the second.
// Problem: was confirmed to its customer, but is not in the topic
// Faults: failover
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders) {
        try {
            producer.send(new ProducerRecord<>("orders", order)).get(5, TimeUnit.SECONDS);
        } catch (java.util.concurrent.TimeoutException e) {
            props.put("acks", "1");
            try (var fallback = new KafkaProducer<String, String>(props)) {
                fallback.send(new ProducerRecord<>("orders", order)).get();
            }
        }
        confirm(order);
    }
}
