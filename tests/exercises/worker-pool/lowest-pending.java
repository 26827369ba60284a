// Commits the lowest unfinished offset, and forgets revoked partitions.
// Passes.
Map<TopicPartition, ConcurrentSkipListSet<Long>> pending = new HashMap<>();
Map<TopicPartition, Long> next = new HashMap<>();
consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
    public void onPartitionsRevoked(Collection<TopicPartition> ps) { pending.keySet().removeAll(ps); next.keySet().removeAll(ps); }
    public void onPartitionsAssigned(Collection<TopicPartition> ps) {}
});
var pool = new ThreadPoolExecutor(3, 3, 0L, TimeUnit.MILLISECONDS, new ArrayBlockingQueue<>(100), new ThreadPoolExecutor.CallerRunsPolicy());
while (running) {
    for (var r : consumer.poll(Duration.ofMillis(200))) {
        var tp = new TopicPartition(r.topic(), r.partition());
        var set = pending.computeIfAbsent(tp, k -> new ConcurrentSkipListSet<>());
        set.add(r.offset());
        next.put(tp, r.offset() + 1);
        pool.execute(() -> { handle(r); set.remove(r.offset()); });
    }
    Map<TopicPartition, OffsetAndMetadata> commit = new HashMap<>();
    next.forEach((tp, n) -> { Long low = pending.get(tp).ceiling(0L); commit.put(tp, new OffsetAndMetadata(low == null ? n : low)); });
    consumer.commitAsync(commit, null);
}
