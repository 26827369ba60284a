import java.util.concurrent.*;
import java.util.concurrent.locks.*;

public class Barriers extends Checks {
    static boolean isReady;

    public static void main(String[] args) throws Exception {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        ReentrantLock lock = new ReentrantLock();
        Condition ready = lock.newCondition();
        fails(ready::signal);
        fails(ready::await);
        lock.lock();
        lock.lock();
        row(ready.await(1, TimeUnit.MILLISECONDS), ready.awaitNanos(1000) <= 0);
        pool.execute(() -> { lock.lock(); isReady = true; ready.signal(); print("signalled"); lock.unlock(); });
        while (!isReady) ready.await();
        print(lock.getHoldCount());

        CyclicBarrier barrier = new CyclicBarrier(2, () -> print("all arrived"));
        for (Action second : new Action[] {barrier::await, barrier::reset, barrier::await, pool::shutdownNow}) {
            Future<Integer> first = pool.submit(() -> barrier.await());
            until(() -> barrier.getNumberWaiting() == 1);
            second.run();
            show(first::get, barrier::isBroken);
        }
        fails(barrier::await);
        barrier.reset();
        show(() -> barrier.await(1, TimeUnit.MILLISECONDS), barrier::isBroken, barrier::getNumberWaiting);

        CompletionStage<Integer> stage = CompletableFuture.completedFuture(0);
        stage.thenApply(n -> 1 / n).exceptionally(e -> -1).thenAccept(Checks::print);
    }
}
