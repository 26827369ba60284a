package java.util.concurrent;

import steplog.WaitSet;

public class CountDownLatch {
    private final WaitSet waiters = new WaitSet();
    private int count;

    public CountDownLatch(int count) {
        if (count < 0) throw new IllegalArgumentException("count < 0");
        this.count = count;
    }
    public void countDown() { if (count > 0 && --count == 0) waiters.signalAll(); }
    public long getCount() { return count; }
    public void await() throws InterruptedException { waiters.awaitUnlessInterrupted(() -> count == 0, -1); }
    public boolean await(long timeout, TimeUnit unit) throws InterruptedException {
        return waiters.awaitUnlessInterrupted(() -> count == 0, unit.limit(timeout));
    }
    public String toString() { return super.toString() + "[Count = " + count + "]"; }
}
