package java.util.concurrent;

import java.util.*;
import steplog.*;

public interface ExecutorService extends Executor {
    void shutdown();
    List<Runnable> shutdownNow();
    boolean isShutdown();
    boolean isTerminated();
    boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException;
    default <T> Future<T> submit(Callable<T> f) {
        FutureTask<T> task = new FutureTask<>(f);
        execute(task);
        return task;
    }
    default <T> Future<T> submit(Runnable f, T result) { return submit(Executors.callable(f, result)); }
    default Future<?> submit(Runnable f) { return submit(f, null); }
    default <T> List<Future<T>> invokeAll(Collection<? extends Callable<T>> tasks) throws InterruptedException {
        return invokeAll(tasks, Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
    default <T> List<Future<T>> invokeAll(Collection<? extends Callable<T>> tasks, long timeout, TimeUnit unit)
            throws InterruptedException {
        List<Future<T>> futures = new ArrayList<>();
        try {
            for (Callable<T> task : tasks) futures.add(submit(task));
            long start = Vm.nanoTime();
            for (Future<T> future : futures) {
                try {
                    future.get(unit.limit(timeout) - (Vm.nanoTime() - start), TimeUnit.NANOSECONDS);
                } catch (ExecutionException | CancellationException keptInTheFuture) {
                } catch (TimeoutException e) {
                    break;
                }
            }
            return futures;
        } finally {
            for (Future<T> future : futures) future.cancel(true);
        }
    }
}
