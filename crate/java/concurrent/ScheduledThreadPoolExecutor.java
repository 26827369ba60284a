package java.util.concurrent;

import java.util.*;
import java.util.function.*;
import steplog.*;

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
        /** One worker waits until this task is due, and the others until they are needed. */
        Task<?> watched;

        public int size() { return heap.size(); }
        public Runnable peek() { return heap.peek(); }
        public Runnable poll() { return heap.poll(); }
        public Iterator<Runnable> iterator() { return heap.iterator(); }
        public boolean offer(Runnable e) {
            ((Task<?>) e).sequence = offers++;
            heap.add(e);
            signalIfUnwatched();
            return true;
        }
        /** Null if another task has become the first, upon which the worker calls it again. */
        Runnable receive(long nanos) throws InterruptedException {
            if (!receivers.awaitUnlessInterrupted(() -> isUnwatched(), nanos)) return null;
            Task<?> first = watched = (Task<?>) peek();
            try {
                receivers.await(() -> peek() != first, Math.max(0, first.getDelay(TimeUnit.NANOSECONDS)));
                return peek() == first && first.due <= Vm.nanoTime() ? poll() : null;
            } finally {
                if (watched == first) watched = null;
                signalIfUnwatched();
            }
        }
        boolean isUnwatched() { return peek() != null && peek() != watched; }
        void signalIfUnwatched() { if (isUnwatched()) receivers.signal(); }
    }
}
