// The sender is a daemon thread, so the buffered records are dropped when main returns.
// Problem: order-\d never reached the topic
// Faults: none
var producer = new KafkaProducer<String, String>(props);
for (String order : orders) {
    producer.send(new ProducerRecord<>("orders", order), (metadata, error) -> {
        if (error != null) reportFailure(order);
    });
}
