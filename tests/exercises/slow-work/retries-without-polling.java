// It retries in the thread that must poll, which shows only if the retry succeeds.
// Problem: did not poll
// Faults: throw
Deque<ConsumerRecord<String, String>> queue = new ArrayDeque<>();
CompletableFuture<Void> work = null;
while (running) {
    consumer.poll(Duration.ofMillis(200)).forEach(queue::add);
    if (work != null && work.isDone()) {
        if (work.isCompletedExceptionally()) handle(queue.peek());
        queue.remove();
        work = null;
    }
    var next = queue.peek();
    if (next == null) {
        consumer.commitAsync();
        consumer.resume(consumer.assignment());
    } else {
        consumer.pause(consumer.assignment());
        if (work == null) work = CompletableFuture.runAsync(() -> handle(next));
    }
}
