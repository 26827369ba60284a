package java.util.concurrent.locks;

import java.util.concurrent.*;

public class ReentrantLock implements Lock {
    private final Turnstile turnstile;
    private Thread owner;
    private int holds;

    public ReentrantLock() { this(false); }
    public ReentrantLock(boolean fair) { turnstile = new Turnstile(fair); }
    public void lock() { if (!isHeldByCurrentThread()) turnstile.passUninterruptibly(() -> owner == null); tryLock(); }
    public void lockInterruptibly() throws InterruptedException { acquire(-1); }
    public boolean tryLock() {
        if (owner == null) owner = Thread.currentThread();
        return isHeldByCurrentThread() && ++holds > 0;
    }
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException { return acquire(unit.limit(time)); }
    public void unlock() {
        if (!isHeldByCurrentThread()) throw new IllegalMonitorStateException();
        if (--holds == 0) { owner = null; turnstile.signal(); }
    }
    public boolean isLocked() { return owner != null; }
    public boolean isHeldByCurrentThread() { return owner == Thread.currentThread(); }
    public int getHoldCount() { return isHeldByCurrentThread() ? holds : 0; }
    public Condition newCondition() { return new LockCondition(this); }
    public String toString() {
        return super.toString() + (owner == null ? "[Unlocked]" : "[Locked by thread " + owner.getName() + "]");
    }
    private boolean acquire(long nanos) throws InterruptedException {
        if (Thread.interrupted()) throw new InterruptedException();
        return (isHeldByCurrentThread() || turnstile.pass(() -> owner == null, nanos)) && tryLock();
    }
}
