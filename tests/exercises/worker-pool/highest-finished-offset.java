// A quick order finishes first, and its offset also commits a slower one before it.
// Problem: order-\d was never billed
// Faults: crash
consumer.subscribe(List.of("orders"));
var pool = Executors.newFixedThreadPool(3);
Map<TopicPartition, OffsetAndMetadata> finished = new ConcurrentHashMap<>();
while (running) {
    for (var record : consumer.poll(Duration.ofMillis(200))) {
        pool.submit(() -> {
            handle(record);
            finished.merge(new TopicPartition(record.topic(), record.partition()),
                new OffsetAndMetadata(record.offset() + 1), (a, b) -> a.offset() > b.offset() ? a : b);
        });
    }
    consumer.commitSync(new HashMap<>(finished));
}
pool.shutdown();
