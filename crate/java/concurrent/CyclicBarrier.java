package java.util.concurrent;

import java.util.concurrent.locks.*;

public class CyclicBarrier {
    private static final class Generation { int arrived; boolean isBroken; }
    private final ReentrantLock lock = new ReentrantLock();
    private final LockCondition ended = new LockCondition(lock);
    private final int parties;
    private final Runnable action;
    private Generation current = new Generation();

    public CyclicBarrier(int parties) { this(parties, null); }
    public CyclicBarrier(int parties, Runnable action) {
        if (parties <= 0) throw new IllegalArgumentException();
        this.parties = parties; this.action = action;
    }
    public int getParties() { return parties; }
    public int getNumberWaiting() { return isBroken() ? 0 : current.arrived; }
    public boolean isBroken() { return current.isBroken; }
    public void reset() { lock.lock(); breakGeneration(); current = new Generation(); lock.unlock(); }
    public int await() throws InterruptedException, BrokenBarrierException { return arrive(-1); }
    public int await(long time, TimeUnit unit) throws InterruptedException, BrokenBarrierException, TimeoutException {
        int index = arrive(unit.limit(time));
        if (index < 0) throw new TimeoutException();
        return index;
    }

    /** Negative after a timeout. */
    private int arrive(long nanos) throws InterruptedException, BrokenBarrierException {
        lock.lock();
        Generation own = current;
        try {
            if (own.isBroken) throw new BrokenBarrierException();
            if (Thread.interrupted()) throw new InterruptedException();
            int index = parties - ++own.arrived;
            if (index > 0) {
                ended.block(nanos);
            } else {
                if (action != null) action.run();
                current = new Generation();
                ended.signalAll();
            }
            if (own.isBroken) throw new BrokenBarrierException();
            return own == current ? -1 : index;
        } finally {
            if (own == current) breakGeneration();
            lock.unlock();
        }
    }
    private void breakGeneration() { current.isBroken = true; ended.signalAll(); }
}
