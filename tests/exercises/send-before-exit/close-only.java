// close() waits for the sends, but does not throw if one has failed.
// Problem: order-1 is not in the topic, and its failure was not reported
// Faults: reject
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders) {
        producer.send(new ProducerRecord<>("orders", order));
    }
}
