// Reads bytes and parses them itself, so poll() never throws.
// Passes.
var parser = new OrderDeserializer();
try (var in = new KafkaConsumer<>(props, new ByteArrayDeserializer(), new ByteArrayDeserializer());
     var out = new KafkaProducer<>(props, new ByteArraySerializer(), new ByteArraySerializer())) {
    in.subscribe(List.of("orders"));
    while (running) {
        for (var raw : in.poll(Duration.ofMillis(200))) {
            try {
                String order = parser.deserialize(raw.topic(), raw.value());
                handle(new ConsumerRecord<>(raw.topic(), raw.partition(), raw.offset(), raw.key(), order));
            } catch (SerializationException e) {
                raw.headers().add("error", e.getMessage().getBytes(StandardCharsets.UTF_8));
                out.send(new ProducerRecord<>("dead-letters", null, raw.key(), raw.value(), raw.headers())).get();
            }
        }
        in.commitSync();
    }
}
