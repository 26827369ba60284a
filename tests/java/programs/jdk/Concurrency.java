// Executors, futures, queues, locks and atomics.
import static java.util.concurrent.TimeUnit.*;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.concurrent.locks.*;

public class Concurrency extends Checks {
    static int guarded;

    public static void main(String[] args) throws Exception {
        pools();
        schedules();
        stages();
        queues();
        contention();
        row(SECONDS.toMillis(3), MILLISECONDS.toMinutes(-119_999), DAYS.toNanos(1L << 40), HOURS.convert(2, DAYS),
            MILLISECONDS.convert(Duration.ofNanos(-1_500_000)), NANOSECONDS.convert(Duration.ofDays(999_999)));
        AtomicLong number = new AtomicLong(5);
        AtomicReference<String> text = new AtomicReference<>();
        row(number.getAndAdd(2), number.accumulateAndGet(9, Math::max), number.compareAndSet(1, 2), number.intValue(),
            text.getAndUpdate(s -> s + "!"), text, new AtomicBoolean().compareAndSet(false, true));
        Runnable named = new Runnable() { public void run() {} public String toString() { return "named"; } };
        List<FutureTask<Object>> tasks = List.of(new FutureTask<>(named, 1), new FutureTask<>(named, 1),
            new FutureTask<>(() -> fail()), new FutureTask<>(named, 1));
        tasks.get(1).run();
        tasks.get(2).run();
        tasks.get(3).cancel(false);
        for (Object task : tasks) print(task.toString().replaceAll("[\\w.$]+@\\w+", "@"));
    }

    static String name() { return Thread.currentThread().getName(); }
    static Object fail() { throw new IllegalStateException("failed"); }

    static void pools() throws Exception {
        ExecutorService fixed = Executors.newFixedThreadPool(2), cached = Executors.newCachedThreadPool();
        show(fixed.submit(() -> name())::get, fixed.submit(() -> name())::get, fixed.submit(() -> fail())::get);
        show(cached.submit(() -> name())::get, () -> { Thread.sleep(200); return cached.submit(() -> name()).get(); });
        CountDownLatch started = new CountDownLatch(1), interrupted = new CountDownLatch(1);
        Future<?> sleeper = fixed.submit(() -> {
            started.countDown();
            try { DAYS.sleep(1); } catch (InterruptedException e) { interrupted.countDown(); }
        });
        started.await();
        show(() -> sleeper.get(10, MILLISECONDS), () -> sleeper.cancel(true), sleeper::get, () -> interrupted.await(9, SECONDS));
        for (Future<Object> f : fixed.invokeAll(List.<Callable<Object>>of(() -> 1, () -> fail()))) show(f::get);
        fixed.shutdown();
        cached.shutdown();
        row(fixed.awaitTermination(9, SECONDS), fixed.isTerminated(), cached.awaitTermination(9, SECONDS));
        try { fixed.execute(() -> {}); } catch (RejectedExecutionException e) { row(e.getMessage().split("\\[")[1]); }

        ThreadPoolExecutor pool = new ThreadPoolExecutor(
            1, 2, 1, SECONDS, new ArrayBlockingQueue<>(1), new ThreadPoolExecutor.CallerRunsPolicy());
        for (int i = 0; i < 3; i++) {
            pool.submit(() -> { DAYS.sleep(1); return 0; });
            row(pool.getPoolSize(), pool.getQueue().size());
        }
        pool.execute(() -> row(name()));
        row(pool.shutdownNow().size(), pool.awaitTermination(9, SECONDS), pool.getCompletedTaskCount());

        ExecutorService single = Executors.newSingleThreadExecutor();
        single.execute(() -> { Thread.currentThread().setUncaughtExceptionHandler((t, e) -> {}); fail(); });
        for (int i = 0; i < 3; i++) single.execute(() -> row(name()));
        single.shutdown();
        single.awaitTermination(9, SECONDS);
    }

    static void schedules() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        AtomicInteger runs = new AtomicInteger();
        show(timer.scheduleAtFixedRate(() -> { if (runs.incrementAndGet() == 3) fail(); }, 0, 5, MILLISECONDS)::get);
        ScheduledFuture<?> periodic = timer.scheduleWithFixedDelay(() -> row("never"), 90, 1, MINUTES);
        timer.schedule(() -> row("second", name()), 600, MILLISECONDS);
        timer.schedule(() -> row("first", runs), 300, MILLISECONDS);
        timer.schedule(() -> row("cancelled"), 1, DAYS).cancel(false);
        timer.shutdown();
        row(timer.awaitTermination(9, SECONDS), periodic.isCancelled(), periodic.getDelay(HOURS));
    }

    static void stages() throws Exception {
        CompletableFuture<Integer> root = new CompletableFuture<>();
        for (String outer : List.of("a", "b", "c")) {
            CompletableFuture<String> stage = root.thenApply(n -> { System.out.print(outer + " "); return outer + n; });
            for (String inner : List.of("x", "y", "z")) stage.thenAccept(s -> System.out.print(s + inner + " "));
        }
        row(root.getNow(0), root.complete(1), root.complete(2), root.thenCombine(root, Integer::sum).join());
        CompletableFuture<Object> failed = CompletableFuture.failedFuture(new Exception("direct"));
        CompletableFuture<Object> thrown = CompletableFuture.supplyAsync(() -> fail()), cancelled = new CompletableFuture<>();
        cancelled.cancel(true);
        for (CompletableFuture<Object> f : List.of(failed, thrown, cancelled)) {
            show(f::get, f::join, f.handle((v, e) -> e)::get, f.thenApply(v -> v).exceptionally(e -> e)::get,
                f.whenComplete((v, e) -> fail())::get, CompletableFuture.allOf(root, f)::join, root.thenCompose(n -> f)::get);
        }
        ExecutorService executor = Executors.newSingleThreadExecutor(task -> new Thread(task, "own"));
        show(root.thenApplyAsync(n -> name(), executor)::get, CompletableFuture.anyOf(new CompletableFuture<>(), root)::get,
            new CompletableFuture<>().orTimeout(5, MILLISECONDS)::get, CompletableFuture.allOf()::get,
            new CompletableFuture<>().completeOnTimeout("late", 5, MILLISECONDS)::join);
        executor.shutdown();
    }

    static void queues() throws Exception {
        for (BlockingQueue<Integer> queue : List.<BlockingQueue<Integer>>of(
                new ArrayBlockingQueue<>(2), new LinkedBlockingQueue<>(1), new SynchronousQueue<>())) {
            FutureTask<Object> producer = new FutureTask<>(() -> { for (int i = 0; i < 50; i++) queue.put(i); return 0; });
            new Thread(producer).start();
            int history = 0;
            for (int i = 0; i < 50; i++) history = 31 * history + queue.take();
            row(history, producer.get(), queue.poll(5, MILLISECONDS), queue.offer(1), queue.offer(2, 5, MILLISECONDS));
            show(() -> queue.add(3), () -> queue, queue::remainingCapacity, () -> queue.drainTo(new ArrayList<>()));
            Thread.currentThread().interrupt();
            show(queue::take, queue::remove);
        }
    }

    static int slowly(int value) { for (int i = 0; i < 300; i++) if (i == value % 300) Thread.yield(); return value; }

    static void contention() throws Exception {
        ConcurrentMap<Integer, Integer> counts = new ConcurrentHashMap<>();
        Map<Integer, Integer> locked = Collections.synchronizedMap(new TreeMap<>());
        AtomicInteger atomic = new AtomicInteger(), inside = new AtomicInteger(), most = new AtomicInteger();
        LongAdder adder = new LongAdder();
        Semaphore permits = new Semaphore(2);
        ReentrantLock lock = new ReentrantLock();
        CountDownLatch finished = new CountDownLatch(200);
        ExecutorService pool = Executors.newFixedThreadPool(4);
        for (int i = 0; i < 200; i++) {
            int key = i % 3;
            pool.submit(() -> {
                counts.merge(key, 1, (a, b) -> slowly(a + b));
                locked.merge(key, 1, (a, b) -> slowly(a + b));
                atomic.updateAndGet(n -> slowly(n + 1));
                adder.increment();
                permits.acquire();
                most.accumulateAndGet(slowly(inside.incrementAndGet()), Math::max);
                inside.decrementAndGet();
                permits.release();
                lock.lock();
                try { guarded = slowly(guarded + 1); } finally { lock.unlock(); }
                finished.countDown();
                return null;
            });
        }
        finished.await();
        lock.lock();
        lock.lock();
        row(counts, locked, atomic, adder, most.get() <= 2, lock.getHoldCount(), guarded);
        row(pool.submit(() -> lock.tryLock(5, MILLISECONDS)).get(), permits.tryAcquire(3, 5, MILLISECONDS), permits.tryAcquire());
        show(pool.submit(lock::unlock)::get);
        pool.shutdown();
    }
}
