// Too few replicas for two seconds: ann-1 is still being retried when ann-2 is sent, both are in flight, and ann-2 can be accepted first.
// Problem: is out of sequence
// Faults: retriable-error
props.put("enable.idempotence", "false");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (Order o : orders) { producer.send(new ProducerRecord<>("orders", o.customer(), o.id())); Thread.sleep(100); }
}
