package org.apache.kafka.common;

import java.util.*;
import java.util.concurrent.*;
import steplog.Threads;

public class KafkaFuture<T> implements Future<T> {
    public interface BaseFunction<A, B> { B apply(A a); }
    public interface BiConsumer<A, B> { void accept(A a, B b); }

    private boolean done, isDependent;
    private T value;
    private Throwable failure;
    private final ArrayDeque<Runnable> dependents = new ArrayDeque<>();

    KafkaFuture() {}
    public static <U> KafkaFuture<U> completedFuture(U value) {
        KafkaFuture<U> future = new KafkaFuture<>();
        future.settle(value, null);
        return future;
    }
    public static KafkaFuture<Void> allOf(KafkaFuture<?>... futures) {
        KafkaFuture<Void> all = new KafkaFuture<>();
        int[] left = {futures.length + 1};
        Runnable countDown = () -> {
            if (--left[0] > 0) return;
            for (KafkaFuture<?> future : futures) if (future.failure != null) all.settle(null, future.failure);
            all.settle(null, null);
        };
        for (KafkaFuture<?> future : futures) future.whenDone(countDown);
        countDown.run();
        return all;
    }
    boolean settle(T value, Throwable failure) {
        if (done) return false;
        this.value = value; this.failure = failure; done = true;
        Threads.signal();
        while (!dependents.isEmpty()) dependents.pop().run();
        return true;
    }
    private void whenDone(Runnable action) { if (done) action.run(); else dependents.push(action); }
    private <R> KafkaFuture<R> then(Callable<R> action) {
        KafkaFuture<R> next = new KafkaFuture<>();
        next.isDependent = true;
        whenDone(() -> {
            R result = null;
            Throwable thrown = null;
            try { result = action.call(); } catch (Throwable e) { thrown = e; }
            next.settle(result, failure != null ? failure : thrown);
        });
        return next;
    }
    public <R> KafkaFuture<R> thenApply(BaseFunction<T, R> function) {
        return this.<R>then(() -> failure == null ? function.apply(value) : null);
    }
    public KafkaFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        return this.<T>then(() -> {
            // As from the CompletableFuture inside Kafka's.
            action.accept(value, failure != null && isDependent ? new CompletionException(failure) : failure);
            return value;
        });
    }
    public CompletionStage<T> toCompletionStage() {
        CompletableFuture<T> stage = new CompletableFuture<>();
        whenComplete((result, e) -> { if (e == null) stage.complete(result); else stage.completeExceptionally(e); });
        return stage;
    }
    public boolean cancel(boolean interrupt) { return settle(null, new CancellationException()) || isCancelled(); }
    public boolean isCancelled() { return failure instanceof CancellationException; }
    public boolean isCompletedExceptionally() { return failure != null; }
    public boolean isDone() { return done; }
    public T get() throws InterruptedException, ExecutionException {
        Threads.await(() -> done, -1);
        return getNow(null);
    }
    public T get(long time, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (!Threads.await(() -> done, unit.limit(time))) throw new TimeoutException();
        return getNow(null);
    }
    public T getNow(T ifAbsent) throws InterruptedException, ExecutionException {
        if (failure instanceof CancellationException cancelled) throw cancelled;
        if (failure != null) throw new ExecutionException(failure);
        return done ? value : ifAbsent;
    }
    public String toString() {
        return "KafkaFuture{value=" + value + ",exception=" + failure + ",done=" + (value != null || failure != null)
            + "}";
    }
}
