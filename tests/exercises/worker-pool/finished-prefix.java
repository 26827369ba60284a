// Keeps polling, and commits the finished prefix of each partition that it still owns.
// Passes.
var pool = Executors.newFixedThreadPool(4);
Map<TopicPartition, TreeMap<Long, Future<?>>> pending = new HashMap<>();
consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        pending.keySet().removeAll(partitions);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
});
try {
    while (running) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
            pending.computeIfAbsent(new TopicPartition(record.topic(), record.partition()), partition -> new TreeMap<>())
                .put(record.offset(), pool.submit(() -> handle(record)));
        }
        Map<TopicPartition, OffsetAndMetadata> finished = new HashMap<>();
        for (var partition : pending.keySet()) {
            var work = pending.get(partition);
            while (!work.isEmpty() && work.firstEntry().getValue().isDone()) {
                var first = work.pollFirstEntry();
                first.getValue().get();
                finished.put(partition, new OffsetAndMetadata(first.getKey() + 1));
            }
        }
        if (!finished.isEmpty()) consumer.commitSync(finished);
    }
} finally {
    pool.shutdownNow();
}
