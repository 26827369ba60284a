// It gives the followers time to fetch, instead of waiting for them.
// Problem: order-1 was confirmed
// Faults: failover
props.put("acks", "1");
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders) {
        producer.send(new ProducerRecord<>("orders", order)).get();
        Thread.sleep(1000);
        confirm(order);
    }
}
