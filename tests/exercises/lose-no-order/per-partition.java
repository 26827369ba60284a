// Commits each partition after its records.
// Passes.
while (running) {
    ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
    for (TopicPartition partition : records.partitions()) {
        List<ConsumerRecord<String, String>> batch = records.records(partition);
        batch.forEach(record -> handle(record));
        long next = batch.get(batch.size() - 1).offset() + 1;
        consumer.commitSync(Map.of(partition, new OffsetAndMetadata(next)));
    }
}
