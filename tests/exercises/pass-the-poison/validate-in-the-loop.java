// Reads strings and parses them itself, so poll() never throws.
// Passes.
props.put("value.deserializer", StringDeserializer.class.getName());
consumer.subscribe(List.of("orders"));
var parser = new OrderDeserializer();
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        try {
            parser.deserialize(record.topic(), record.value().getBytes(StandardCharsets.UTF_8));
            handle(record);
        } catch (SerializationException e) {
            producer.send(new ProducerRecord<>("dead-letters", record.key(), record.value())).get();
        }
    }
    consumer.commitSync();
}
