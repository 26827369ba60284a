// acks=all is the default. The callback confirms only what was acknowledged.
// Passes.
try (var producer = new KafkaProducer<String, String>(props)) {
    for (String order : orders) {
        producer.send(new ProducerRecord<>("orders", order), (metadata, error) -> {
            if (error == null) confirm(order);
            else log.error("Could not send {}", order, error);
        });
    }
}
