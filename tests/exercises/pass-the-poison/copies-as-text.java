// Decoding changes bytes that are not UTF-8.
// Problem: is not in dead-letters with the same bytes
// Faults: none
consumer.subscribe(List.of("orders"));
while (running) {
    try {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
            handle(record);
        }
    } catch (RecordDeserializationException e) {
        String key = e.keyBuffer() == null ? null : StandardCharsets.UTF_8.decode(e.keyBuffer()).toString();
        String raw = StandardCharsets.UTF_8.decode(e.valueBuffer()).toString();
        producer.send(new ProducerRecord<>("dead-letters", null, key, raw, e.headers())).get();
        consumer.seek(e.topicPartition(), e.offset() + 1);
    }
    consumer.commitSync();
}
