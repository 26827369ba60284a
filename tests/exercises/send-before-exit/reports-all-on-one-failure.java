// order-3 is rejected, and order-1 and order-2, which the broker acknowledged, are reported as failed too.
// Problem: but the producer reported it as sent
// Faults: reject
var failed = new AtomicBoolean();
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders)
        producer.send(new ProducerRecord<>("orders", order), (m, e) -> { if (e != null) failed.set(true); });
}
if (failed.get()) for (String order : orders) reportFailure(order);
