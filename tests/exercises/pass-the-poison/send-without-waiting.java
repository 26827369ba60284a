// The offset is committed while the copy is still in the producer's buffer.
// Problem: is not in dead-letters
// Faults: crash
consumer.subscribe(List.of("orders"));
while (running) {
    try {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> handle(record));
    } catch (RecordDeserializationException e) {
        String raw = StandardCharsets.UTF_8.decode(e.valueBuffer()).toString();
        producer.send(new ProducerRecord<>("dead-letters", raw));
        consumer.seek(e.topicPartition(), e.offset() + 1);
    }
    consumer.commitSync();
}
