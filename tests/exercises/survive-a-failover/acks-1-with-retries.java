// The producer does not retry a record that the old leader has acknowledged.
// Problem: order-\d was confirmed to its customer, but is not in the topic
// Faults: failover
props.put("acks", "1");
props.put("retries", Integer.MAX_VALUE);
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders) {
        producer.send(new ProducerRecord<>("orders", order), (metadata, error) -> {
            if (error == null) confirm(order);
        });
    }
}
