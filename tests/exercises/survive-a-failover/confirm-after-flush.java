// flush() also returns when a send has failed.
// Problem: order-1 was confirmed to its customer, but is not in the topic
// Faults: reject
props.put("acks", "all");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders) {
        producer.send(new ProducerRecord<>("orders", order));
        producer.flush();
        confirm(order);
    }
}
