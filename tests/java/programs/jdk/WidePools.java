// Hundreds of waiting threads, of which each task needs only one.
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.concurrent.locks.*;

public class WidePools extends Checks {
    static void run(ExecutorService pool, int tasks, Action action) throws Exception {
        AtomicInteger done = new AtomicInteger();
        Callable<Integer> task = () -> { action.run(); return done.incrementAndGet(); };
        pool.invokeAll(Collections.nCopies(tasks, task));
        for (int i = 0; i < 200; i++) pool.submit(task).get();
        pool.shutdown();
        row(pool.awaitTermination(1, TimeUnit.MINUTES), done);
    }

    public static void main(String[] args) throws Exception {
        Lock lock = new ReentrantLock();
        run(Executors.newCachedThreadPool(), 12_000, () -> {});
        run(Executors.newScheduledThreadPool(400), 1_000, () -> {});
        run(Executors.newFixedThreadPool(400), 1_000, () -> { synchronized (lock) { Thread.yield(); } });
        run(Executors.newFixedThreadPool(400), 1_000, () -> { lock.lock(); Thread.yield(); lock.unlock(); });
    }
}
