// Executors and thread pools.
package java.util.concurrent;

import java.util.*;
import java.util.function.*;
import steplog.*;

public interface Executor { void execute(Runnable task); }
public interface ThreadFactory { Thread newThread(Runnable task); }
public interface RejectedExecutionHandler { void rejectedExecution(Runnable task, ThreadPoolExecutor pool); }
public interface ScheduledFuture<V> extends Future<V> { long getDelay(TimeUnit unit); }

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
            Threads.await(() -> futures.stream().allMatch(Future::isDone), unit.limit(timeout));
            return futures;
        } finally {
            for (Future<T> future : futures) future.cancel(true);
        }
    }
}

public interface ScheduledExecutorService extends ExecutorService {
    ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit);
    <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit);
    ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit);
    ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long pause, TimeUnit unit);
}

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

/** CompletableFuture's threads. Java's common pool has a thread for each processor but one. */
final class SharedPools {
    static final Executor COMMON =
        Executors.newFixedThreadPool(3, Executors.factory("ForkJoinPool.commonPool-worker-", true));
    static final ScheduledExecutorService TIMER =
        Executors.newScheduledThreadPool(1, Executors.factory("CompletableFutureDelayScheduler", true));
}

public interface CompletionService<V> {
    Future<V> submit(Callable<V> task);
    Future<V> submit(Runnable task, V result);
    Future<V> take() throws InterruptedException;
    Future<V> poll();
    Future<V> poll(long timeout, TimeUnit unit) throws InterruptedException;
}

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

public class ThreadPoolExecutor implements ExecutorService {
    private final int coreSize, maxSize;
    private final long keepAliveNanos;
    private final BlockingQueue<Runnable> workQueue;
    private final ThreadFactory threadFactory;
    private RejectedExecutionHandler rejectionHandler;
    private final ArrayList<Thread> workers = new ArrayList<>(), idleWorkers = new ArrayList<>();
    /** It includes a worker whose thread the factory is still creating. */
    private int workerCount;
    private long completedCount;
    private boolean isShutDown, isStopped, coreTimesOut;

    public ThreadPoolExecutor(int core, int max, long keepAlive, TimeUnit unit, BlockingQueue<Runnable> queue) {
        this(core, max, keepAlive, unit, queue, new AbortPolicy());
    }
    public ThreadPoolExecutor(int core, int max, long keepAlive, TimeUnit unit, BlockingQueue<Runnable> queue,
            ThreadFactory factory) { this(core, max, keepAlive, unit, queue, factory, new AbortPolicy()); }
    public ThreadPoolExecutor(int core, int max, long keepAlive, TimeUnit unit, BlockingQueue<Runnable> queue,
            RejectedExecutionHandler h) {
        this(core, max, keepAlive, unit, queue, Executors.defaultThreadFactory(), h);
    }
    public ThreadPoolExecutor(int core, int max, long keepAlive, TimeUnit unit, BlockingQueue<Runnable> queue,
            ThreadFactory factory, RejectedExecutionHandler handler) {
        if (core < 0 || max < 1 || max < core || keepAlive < 0) throw new IllegalArgumentException();
        coreSize = core;
        maxSize = max;
        keepAliveNanos = unit.toNanos(keepAlive);
        workQueue = Objects.requireNonNull(queue);
        threadFactory = Objects.requireNonNull(factory);
        rejectionHandler = Objects.requireNonNull(handler);
    }
    public void execute(Runnable task) {
        Objects.requireNonNull(task);
        if (!isShutDown && addWorker(task, coreSize)) return;
        if (!isShutDown && workQueue.offer(task)) addWorker(null, 1);
        else if (isShutDown || !addWorker(task, maxSize)) rejectTask(task);
    }
    public void shutdown() { isShutDown = true; wakeIdleWorkers(); }
    public List<Runnable> shutdownNow() {
        isShutDown = isStopped = true;
        List<Runnable> unstarted = new ArrayList<>();
        workQueue.drainTo(unstarted);
        for (Thread worker : new ArrayList<Thread>(workers)) worker.interrupt();
        Threads.signal();
        return unstarted;
    }
    public boolean isShutdown() { return isShutDown; }
    public boolean isTerminated() { return isShutDown && workerCount == 0; }
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return Threads.await(() -> isShutDown && workerCount == 0, unit.limit(timeout));
    }
    public BlockingQueue<Runnable> getQueue() { return workQueue; }
    public int getCorePoolSize() { return coreSize; }
    public int getMaximumPoolSize() { return maxSize; }
    public int getPoolSize() { return workers.size(); }
    public int getActiveCount() { return workers.size() - idleWorkers.size(); }
    public long getCompletedTaskCount() { return completedCount; }
    public void setRejectedExecutionHandler(RejectedExecutionHandler h) {
        rejectionHandler = Objects.requireNonNull(h);
    }
    public void allowCoreThreadTimeOut(boolean allows) {
        if (allows && keepAliveNanos == 0) {
            throw new IllegalArgumentException("Core threads must have nonzero keep alive times");
        }
        coreTimesOut = allows;
        wakeIdleWorkers();
    }
    public String toString() {
        return super.toString() + (isTerminated() ? "[Terminated" : isShutDown ? "[Shutting down" : "[Running")
            + ", pool size = " + getPoolSize() + ", active threads = " + getActiveCount()
            + ", queued tasks = " + workQueue.size() + ", completed tasks = " + completedCount + "]";
    }

    void rejectTask(Runnable task) { rejectionHandler.rejectedExecution(task, this); }
    void wakeIdleWorkers() {
        for (Thread worker : new ArrayList<Thread>(idleWorkers)) worker.interrupt();
        Threads.signal();
    }
    boolean addWorker(Runnable first, int countMax) {
        if (workerCount >= countMax) return false;
        workerCount++;
        Thread worker = null;
        try { worker = threadFactory.newThread(() -> runWorker(first)); } finally { if (worker == null) workerCount--; }
        if (worker != null) { workers.add(worker); worker.start(); }
        return worker != null;
    }
    private void runWorker(Runnable task) {
        try {
            for (; task != null || (task = nextTask()) != null; task = null) {
                if (isStopped) Thread.currentThread().interrupt(); else Thread.interrupted();
                try { task.run(); } finally { completedCount++; }
            }
        } finally {
            workers.remove(Thread.currentThread());
            workerCount--;
            if (task != null && !isDrained()) addWorker(null, maxSize);
            if (isDrained()) wakeIdleWorkers();
        }
    }
    private boolean isDrained() { return isStopped || isShutDown && workQueue.isEmpty(); }
    private boolean mayRetire() { return coreTimesOut || workerCount > coreSize; }
    private Runnable nextTask() {
        while (!isDrained()) {
            idleWorkers.add(Thread.currentThread());
            try {
                Runnable task = mayRetire() ? workQueue.poll(keepAliveNanos, TimeUnit.NANOSECONDS) : workQueue.take();
                if (task != null || mayRetire() && (workerCount > 1 || workQueue.isEmpty())) return task;
            } catch (InterruptedException toTestTheStateAgain) {
            } finally {
                idleWorkers.remove(Thread.currentThread());
            }
        }
        return null;
    }

    public static class AbortPolicy implements RejectedExecutionHandler {
        public void rejectedExecution(Runnable task, ThreadPoolExecutor pool) {
            throw new RejectedExecutionException("Task " + task + " rejected from " + pool);
        }
    }
    public static class CallerRunsPolicy implements RejectedExecutionHandler {
        public void rejectedExecution(Runnable task, ThreadPoolExecutor pool) { if (!pool.isShutdown()) task.run(); }
    }
    public static class DiscardPolicy implements RejectedExecutionHandler {
        public void rejectedExecution(Runnable task, ThreadPoolExecutor pool) {}
    }
    public static class DiscardOldestPolicy implements RejectedExecutionHandler {
        public void rejectedExecution(Runnable task, ThreadPoolExecutor pool) {
            if (!pool.isShutdown()) { pool.getQueue().poll(); pool.execute(task); }
        }
    }
}

public class ScheduledThreadPoolExecutor extends ThreadPoolExecutor implements ScheduledExecutorService {
    public ScheduledThreadPoolExecutor(int core) { this(core, Executors.defaultThreadFactory()); }
    public ScheduledThreadPoolExecutor(int core, ThreadFactory f) { this(core, f, new AbortPolicy()); }
    public ScheduledThreadPoolExecutor(int core, RejectedExecutionHandler h) {
        this(core, Executors.defaultThreadFactory(), h);
    }
    public ScheduledThreadPoolExecutor(int core, ThreadFactory factory, RejectedExecutionHandler handler) {
        super(core, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new DueTasks(), factory, handler);
    }
    public void execute(Runnable task) { schedule(task, 0, TimeUnit.SECONDS); }
    public <T> Future<T> submit(Callable<T> task) { return schedule(task, 0, TimeUnit.SECONDS); }
    public ScheduledFuture<?> schedule(Runnable f, long delay, TimeUnit unit) {
        return schedule(Executors.callable(f), delay, unit);
    }
    public <V> ScheduledFuture<V> schedule(Callable<V> f, long delay, TimeUnit unit) {
        return new Task<V>(f, unit.limit(delay), null);
    }
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable f, long delay, long period, TimeUnit unit) {
        if (period <= 0) throw new IllegalArgumentException();
        return new Task<Object>(Executors.callable(f), unit.limit(delay), due -> later(due, unit.toNanos(period)));
    }
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable f, long delay, long pause, TimeUnit unit) {
        if (pause <= 0) throw new IllegalArgumentException();
        return new Task<Object>(Executors.callable(f), unit.limit(delay),
            due -> later(Vm.nanoTime(), unit.toNanos(pause)));
    }
    public void shutdown() {
        getQueue().removeIf(e -> e instanceof Task<?> t && (t.nextDue != null && t.cancel(false) || t.isDone()));
        super.shutdown();
    }
    private static long later(long time, long nanos) { return time + Math.min(nanos, Long.MAX_VALUE / 2); }

    private class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {
        /** Null if it runs once. */
        final LongUnaryOperator nextDue;
        long due, sequence;

        Task(Callable<V> f, long delayNanos, LongUnaryOperator nextDue) {
            super(f);
            this.nextDue = nextDue;
            due = later(Vm.nanoTime(), delayNanos);
            if (isShutdown()) rejectTask(this); else enqueue();
        }
        public long getDelay(TimeUnit unit) { return unit.convert(due - Vm.nanoTime(), TimeUnit.NANOSECONDS); }
        public void run() {
            attempt(nextDue == null);
            if (isShutdown()) cancel(false);
            if (!isDone()) { due = nextDue.applyAsLong(due); enqueue(); }
        }
        void enqueue() { getQueue().add(this); addWorker(null, Math.max(1, getCorePoolSize())); }
    }

    private static class DueTasks extends LinkedBlockingQueue<Runnable> {
        final PriorityQueue<Runnable> heap = new PriorityQueue<>(Comparator
            .<Runnable>comparingLong(e -> ((Task<?>) e).due).thenComparingLong(e -> ((Task<?>) e).sequence));
        long offers;

        public int size() { return heap.size(); }
        public Runnable peek() { return heap.peek(); }
        public Runnable poll() { return heap.poll(); }
        public Iterator<Runnable> iterator() { return heap.iterator(); }
        public boolean offer(Runnable e) { ((Task<?>) e).sequence = offers++; Threads.signal(); return heap.add(e); }
        /** Null if another task has become the first, upon which the worker calls it again. */
        Runnable receive(long nanos) throws InterruptedException {
            Task<?> first = (Task<?>) peek();
            long wait = first == null ? nanos : Math.max(0, first.getDelay(TimeUnit.NANOSECONDS));
            Turnstile.await(() -> peek() != first, wait);
            return first != null && peek() == first && first.due <= Vm.nanoTime() ? poll() : null;
        }
    }
}
