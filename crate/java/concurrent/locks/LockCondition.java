package java.util.concurrent.locks;

import java.util.*;
import java.util.concurrent.TimeUnit;
import steplog.Vm;
import steplog.WaitSet;

final class LockCondition implements Condition {
    private final ReentrantLock lock;
    /** One for each thread that has not been signalled, in order of arrival. */
    private final Set<WaitSet> waiting = new LinkedHashSet<>();

    LockCondition(ReentrantLock lock) { this.lock = lock; }
    public void await() throws InterruptedException { block(-1); }
    public boolean await(long time, TimeUnit unit) throws InterruptedException { return block(unit.limit(time)); }
    public long awaitNanos(long nanos) throws InterruptedException {
        long start = Vm.nanoTime();
        block(Math.max(0, nanos));
        return nanos - (Vm.nanoTime() - start);
    }
    public void signal() { wake(1); }
    public void signalAll() { wake(waiting.size()); }

    private void wake(int count) {
        if (!lock.isHeldByCurrentThread()) throw new IllegalMonitorStateException();
        for (Iterator<WaitSet> all = waiting.iterator(); all.hasNext() && count-- > 0; all.remove()) {
            all.next().signal();
        }
    }
    boolean block(long nanos) throws InterruptedException {
        if (Thread.interrupted()) throw new InterruptedException();
        int holds = lock.getHoldCount();
        do lock.unlock(); while (lock.isHeldByCurrentThread());
        WaitSet own = new WaitSet();
        waiting.add(own);
        try {
            return own.await(() -> !waiting.contains(own), nanos);
        } finally {
            waiting.remove(own);
            while (holds-- > 0) lock.lock();
        }
    }
}
