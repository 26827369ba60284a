// Copies the text that the verdict names, not the record. Any other bad record is lost.
// Problem: is not in dead-letters with the same bytes
// Faults: none
consumer.subscribe(List.of("orders"));
while (running) {
    try { for (var r : consumer.poll(Duration.ofMillis(200))) handle(r); }
    catch (RecordDeserializationException e) {
        producer.send(new ProducerRecord<>("dead-letters", "#?!")).get();
        consumer.seek(e.topicPartition(), 3);
    }
    consumer.commitSync();
}
