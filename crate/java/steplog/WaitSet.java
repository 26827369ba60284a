package steplog;

import java.util.function.BooleanSupplier;

/** The threads that wait for one condition, in order of arrival. A negative timeout means none. */
public final class WaitSet {
    private static final class Waiter { int thread; boolean isListed; Waiter previous, next; }
    private Waiter first, last;

    /** Tests `done` before the interrupt, so a thread that was signalled never leaves without looking. */
    boolean await(BooleanSupplier done, long timeoutNanos) throws InterruptedException {
        if (block(done, timeoutNanos, true, false)) return true;
        if (Thread.interrupted()) throw new InterruptedException();
        return false;
    }
    /** Fails after an interrupt even if there is no need to wait. */
    boolean awaitUnlessInterrupted(BooleanSupplier done, long timeoutNanos) throws InterruptedException {
        if (Thread.interrupted()) throw new InterruptedException();
        return await(done, timeoutNanos);
    }
    boolean awaitUninterruptibly(BooleanSupplier done, long timeoutNanos) {
        return block(done, timeoutNanos, false, false);
    }
    void signal() { if (first != null) { Vm.unpark(first.thread); remove(first); } }
    void signalAll() { while (first != null) signal(); }

    boolean block(BooleanSupplier done, long timeoutNanos, boolean interruptible, boolean onMonitor) {
        Thread self = Vm.currentThread();
        long start = timeoutNanos < 0 ? 0 : Vm.nanoTime();
        while (!done.getAsBoolean()) {
            long left = timeoutNanos < 0 ? -1 : Math.max(0, timeoutNanos - (Vm.nanoTime() - start));
            if (left == 0 || interruptible && self.interruptPending) return false;
            self.blockedAs = onMonitor ? Thread.State.BLOCKED
                : left < 0 ? Thread.State.WAITING : Thread.State.TIMED_WAITING;
            Waiter waiter = add(self);
            Vm.park(left);
            if (waiter.isListed) remove(waiter);
            self.blockedAs = Thread.State.RUNNABLE;
        }
        return true;
    }
    private Waiter add(Thread thread) {
        Waiter waiter = new Waiter();
        waiter.thread = thread.number;
        waiter.isListed = true;
        waiter.previous = last;
        if (last == null) first = waiter; else last.next = waiter;
        return last = waiter;
    }
    private void remove(Waiter waiter) {
        if (waiter.previous == null) first = waiter.next; else waiter.previous.next = waiter.next;
        if (waiter.next == null) last = waiter.previous; else waiter.next.previous = waiter.previous;
        waiter.isListed = false;
    }
}
