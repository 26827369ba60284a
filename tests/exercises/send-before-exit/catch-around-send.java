// Neither send() nor flush() throws the broker's error.
// Problem: order-1 is not in the topic, and its failure was not reported
// Faults: reject
var producer = new KafkaProducer<String, String>(props);
for (String order : orders) {
    try {
        producer.send(new ProducerRecord<>("orders", order));
        producer.flush();
    } catch (KafkaException e) {
        reportFailure(order);
    }
}
