// A long sleep stands in for the flush.
// Problem: is not in the topic, and its failure was not reported
// Faults: outage
var producer = new KafkaProducer<String, String>(props);
for (String order : orders) {
    producer.send(new ProducerRecord<>("orders", order), (metadata, error) -> {
        if (error != null) reportFailure(order);
    });
}
Thread.sleep(5000);
