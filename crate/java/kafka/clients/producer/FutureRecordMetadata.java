package org.apache.kafka.clients.producer;

import java.util.concurrent.*;
import steplog.*;

final class FutureRecordMetadata implements Future<RecordMetadata> {
    private final WaitSet waiters = new WaitSet();
    private RecordMetadata metadata;
    private Exception failure;
    /** That of a record which has waited for buffer memory in vain, if a partitioner chose it. */
    int partition = -1;

    void complete(RecordMetadata metadata, Exception failure) {
        this.metadata = metadata; this.failure = failure;
        waiters.signalAll();
    }
    public boolean cancel(boolean interrupt) { return false; }
    public boolean isCancelled() { return false; }
    public boolean isDone() { return metadata != null || failure != null; }
    public RecordMetadata get() throws InterruptedException, ExecutionException {
        if (metadata != null && Thread.interrupted()) throw new InterruptedException();
        waiters.await(() -> isDone(), -1);
        if (failure != null) throw new ExecutionException(failure);
        return metadata;
    }
    public RecordMetadata get(long time, TimeUnit unit) throws InterruptedException, ExecutionException,
        TimeoutException {
        if (waiters.await(() -> isDone(), unit.limit(time))) return get();
        throw new TimeoutException("Timeout after waiting for " + unit.toMillis(time) + " ms.");
    }
}
