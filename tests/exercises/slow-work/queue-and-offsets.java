// Commits each finished record, and pauses while the queue is long.
// Passes.
var worker = Executors.newSingleThreadExecutor();
Deque<CompletableFuture<ConsumerRecord<String, String>>> pending = new ArrayDeque<>();
try {
    while (running) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
            pending.add(CompletableFuture.supplyAsync(() -> {
                handle(record);
                return record;
            }, worker));
        }
        while (!pending.isEmpty() && pending.peek().isDone()) {
            var done = pending.remove().join();
            var partition = new TopicPartition(done.topic(), done.partition());
            // After a rebalance, this commit could move the new owner's offset back.
            if (!consumer.assignment().contains(partition)) continue;
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(done.offset() + 1)));
        }
        if (pending.size() > 2) consumer.pause(consumer.assignment());
        else consumer.resume(consumer.paused());
    }
} finally {
    worker.shutdownNow();
}
// A slow exit is no gap between polls.
Thread.sleep(2000);
