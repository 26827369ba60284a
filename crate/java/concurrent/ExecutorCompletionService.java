package java.util.concurrent;

import java.util.*;

public class ExecutorCompletionService<V> implements CompletionService<V> {
    private final Executor executor;
    private final BlockingQueue<Future<V>> completed;

    public ExecutorCompletionService(Executor executor) { this(executor, new LinkedBlockingQueue<>()); }
    public ExecutorCompletionService(Executor executor, BlockingQueue<Future<V>> completed) {
        this.executor = Objects.requireNonNull(executor);
        this.completed = Objects.requireNonNull(completed);
    }
    public Future<V> submit(Callable<V> f) {
        FutureTask<V> task = new FutureTask<>(f);
        executor.execute(() -> {
            task.run();
            completed.add(task);
        });
        return task;
    }
    public Future<V> submit(Runnable f, V result) { return submit(Executors.callable(f, result)); }
    public Future<V> take() throws InterruptedException { return completed.take(); }
    public Future<V> poll() { return completed.poll(); }
    public Future<V> poll(long timeout, TimeUnit unit) throws InterruptedException { return completed.poll(timeout, unit); }
}
