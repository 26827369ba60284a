package java.util.concurrent;

public class Semaphore {
    private final Turnstile turnstile;
    private int permits;

    public Semaphore(int permits) { this(permits, false); }
    public Semaphore(int permits, boolean fair) { this.permits = permits; turnstile = new Turnstile(fair); }
    public void acquire() throws InterruptedException { acquire(1); }
    public void acquire(int n) throws InterruptedException { turnstile.pass(() -> has(n), -1); permits -= n; }
    public void acquireUninterruptibly() { acquireUninterruptibly(1); }
    public void acquireUninterruptibly(int n) { turnstile.passUninterruptibly(() -> has(n)); permits -= n; }
    public boolean tryAcquire() { return tryAcquire(1); }
    public boolean tryAcquire(int n) { boolean isFree = has(n); if (isFree) permits -= n; return isFree; }
    public boolean tryAcquire(long time, TimeUnit unit) throws InterruptedException {
        return tryAcquire(1, time, unit);
    }
    public boolean tryAcquire(int n, long timeout, TimeUnit unit) throws InterruptedException {
        return turnstile.pass(() -> has(n), unit.limit(timeout)) && tryAcquire(n);
    }
    public void release() { release(1); }
    public void release(int n) { has(n); permits += n; turnstile.signal(); }
    public int availablePermits() { return permits; }
    public String toString() { return super.toString() + "[Permits = " + permits + "]"; }
    private boolean has(int n) { if (n < 0) throw new IllegalArgumentException(); return permits >= n; }
}
