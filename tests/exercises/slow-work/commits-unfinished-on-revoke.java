// onPartitionsRevoked commits the batch that is still in work.
// Problem: was never billed
// Faults: rebalance, crash
var busy = new AtomicBoolean();
consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) { consumer.commitSync(); }
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        if (busy.get()) consumer.pause(partitions);
    }
});
while (running) {
    var records = consumer.poll(Duration.ofMillis(200));
    if (records.isEmpty()) continue;
    busy.set(true);
    consumer.pause(consumer.assignment());
    Thread worker = new Thread(() -> {
        for (var record : records) {
            while (true) {
                try { handle(record); break; } catch (RuntimeException e) { log.warn("Retrying", e); }
            }
        }
    });
    worker.start();
    while (worker.isAlive()) consumer.poll(Duration.ofMillis(200));
    try {
        consumer.commitSync(records.nextOffsets());
    } catch (CommitFailedException | RebalanceInProgressException e) {
        log.warn("The batch will come again", e);
    }
    busy.set(false);
    consumer.resume(consumer.assignment());
}
