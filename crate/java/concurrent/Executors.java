package java.util.concurrent;

import java.util.*;

public class Executors {
    private static int pools;

    private Executors() {}
    public static ExecutorService newSingleThreadExecutor() { return newFixedThreadPool(1); }
    public static ExecutorService newSingleThreadExecutor(ThreadFactory f) { return newFixedThreadPool(1, f); }
    public static ExecutorService newFixedThreadPool(int n) { return newFixedThreadPool(n, defaultThreadFactory()); }
    public static ExecutorService newFixedThreadPool(int n, ThreadFactory f) {
        return new ThreadPoolExecutor(n, n, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<Runnable>(), f);
    }
    public static ExecutorService newCachedThreadPool() { return newCachedThreadPool(defaultThreadFactory()); }
    public static ExecutorService newCachedThreadPool(ThreadFactory f) {
        return new ThreadPoolExecutor(0, Integer.MAX_VALUE, 60, TimeUnit.SECONDS, new SynchronousQueue<Runnable>(), f);
    }
    public static ScheduledExecutorService newSingleThreadScheduledExecutor() { return newScheduledThreadPool(1); }
    public static ScheduledExecutorService newSingleThreadScheduledExecutor(ThreadFactory f) {
        return newScheduledThreadPool(1, f);
    }
    public static ScheduledExecutorService newScheduledThreadPool(int n) { return new ScheduledThreadPoolExecutor(n); }
    public static ScheduledExecutorService newScheduledThreadPool(int n, ThreadFactory f) {
        return new ScheduledThreadPoolExecutor(n, f);
    }
    public static ThreadFactory defaultThreadFactory() { return factory("pool-" + ++pools + "-thread-", false); }
    public static Callable<Object> callable(Runnable task) { return callable(task, null); }
    public static <T> Callable<T> callable(Runnable task, T result) {
        Objects.requireNonNull(task);
        return new Callable<T>() {
            public T call() { task.run(); return result; }
            public String toString() { return super.toString() + "[Wrapped task = " + task + "]"; }
        };
    }
    /** A name that ends in a hyphen gets a number. */
    static ThreadFactory factory(String name, boolean daemon) {
        int[] count = {0};
        return task -> {
            Thread thread = new Thread(task, name.endsWith("-") ? name + ++count[0] : name);
            thread.setDaemon(daemon);
            return thread;
        };
    }
}
