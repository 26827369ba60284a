package java.util.concurrent;

import java.util.*;
import steplog.*;

public class ThreadPoolExecutor implements ExecutorService {
    private final int coreSize, maxSize;
    private final long keepAliveNanos;
    private final BlockingQueue<Runnable> workQueue;
    private final ThreadFactory threadFactory;
    private RejectedExecutionHandler rejectionHandler;
    private final Set<Thread> workers = new LinkedHashSet<>(), idleWorkers = new LinkedHashSet<>();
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
        // On a JVM, workers finish short tasks while a thread starts, which keeps a cached pool small.
        else Thread.yield();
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
            // Each worker that ends wakes the next.
            if (isDrained() && !idleWorkers.isEmpty()) idleWorkers.iterator().next().interrupt();
            if (workerCount == 0) Threads.signal();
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
