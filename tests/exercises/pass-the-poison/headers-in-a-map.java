// A record can have several headers of one name.
// Problem: is not an exact copy
// Faults: none
var bytes = new ByteBufferSerializer();
consumer.subscribe(List.of("orders"));
try (var letters = new KafkaProducer<>(props, bytes, bytes)) {
    while (running) {
        try {
            consumer.poll(Duration.ofMillis(200)).forEach(record -> handle(record));
        } catch (RecordDeserializationException e) {
            var headers = new HashMap<String, Header>();
            e.headers().forEach(header -> headers.put(header.key(), header));
            letters.send(new ProducerRecord<>("dead-letters", null, e.keyBuffer(), e.valueBuffer(), headers.values())).get();
            consumer.seek(e.topicPartition(), e.offset() + 1);
        }
        consumer.commitSync();
    }
}
