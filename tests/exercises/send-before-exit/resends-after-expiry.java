// A send that has expired may be in the log all the same.
// Problem: order-1 is in the topic more than once
// Faults: expiry
var producer = new KafkaProducer<String, String>(props);
for (String o : orders) {
    try {
        producer.send(new ProducerRecord<>("orders", o)).get();
    } catch (ExecutionException x) {
        producer.send(new ProducerRecord<>("orders", o), (m, e) -> {
            if (e != null) reportFailure(o);
        });
    }
}
producer.close();
