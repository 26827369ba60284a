// Ctrl-C or a deployment in the middle of a batch: the loop stops early and commitSync() commits the whole batch.
// Problem: was never billed
// Faults: shutdown
while (running) {
    for (var r : consumer.poll(Duration.ofMillis(200))) {
        if (!running) break;
        handle(r);
    }
    consumer.commitSync();
}
