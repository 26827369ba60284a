// A commit in the middle of a poll is safe if it names the offsets of the finished records.
// Passes.
var finished = new HashMap<TopicPartition, OffsetAndMetadata>();
int count = 0;
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        handle(record);
        var next = new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), "");
        finished.put(new TopicPartition(record.topic(), record.partition()), next);
        if (++count % 10 == 0) consumer.commitSync(finished);
    }
    consumer.commitSync();
    finished.clear();
}
