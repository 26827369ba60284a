// Seeks past the record, and drops it.
// Problem: is not in dead-letters
// Faults: none
consumer.subscribe(List.of("orders"));
while (running) {
    try {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> handle(record));
    } catch (RecordDeserializationException e) {
        consumer.seek(e.topicPartition(), e.offset() + 1);
    }
    consumer.commitSync();
}
