// The pool has terminated, but one of its tasks has failed.
// Problem: order-2 was never billed
// Faults: throw, shutdown
props.put("max.poll.records", "2");
List<Future<?>> tasks = new ArrayList<>();
Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        if (!tasks.isEmpty()) consumer.pause(partitions);
    }

    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(next::remove);
    }
});
ExecutorService pool = Executors.newFixedThreadPool(1);
try {
    while (running) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
            tasks.add(pool.submit(() -> handle(record)));
            next.put(new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        if (tasks.stream().allMatch(Future::isDone)) {
            for (Future<?> task : tasks) task.get();
            if (!next.isEmpty()) consumer.commitSync(next);
            tasks.clear();
            next.clear();
            consumer.resume(consumer.assignment());
        } else {
            consumer.pause(consumer.assignment());
        }
    }
    pool.shutdown();
    if (pool.awaitTermination(20, TimeUnit.SECONDS)) consumer.commitSync(next);
} finally {
    pool.shutdown();
}
