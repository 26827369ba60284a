// Blocking: conditions and sleep, over Vm.park and Vm.unpark.
package steplog;

import java.util.function.BooleanSupplier;

public final class Threads {
    /** The threads in `block`, linked by `nextWaiting`, in order of arrival. */
    private static Thread waiting;

    /** Tests `done` before the interrupt, so a caller that must fail on an earlier interrupt checks that itself. */
    public static boolean await(BooleanSupplier done, long timeoutNanos) throws InterruptedException {
        if (block(done, timeoutNanos, true, false)) return true;
        if (Thread.interrupted()) throw new InterruptedException();
        return false;
    }
    public static boolean awaitUninterruptibly(BooleanSupplier done, long timeoutNanos) {
        return block(done, timeoutNanos, false, false);
    }
    public static void signal() {
        for (Thread thread = waiting; thread != null; thread = thread.nextWaiting) Vm.unpark(thread.number);
    }
    public static void sleep(long nanos) throws InterruptedException {
        if (nanos == 0) Vm.park(0);
        block(() -> false, nanos, true, false);
        if (Thread.interrupted()) throw new InterruptedException("sleep interrupted");
    }
    static long nanos(long millis) {
        if (millis < 0) throw new IllegalArgumentException("timeout value is negative");
        return Math.min(millis, Long.MAX_VALUE / 1_000_000) * 1_000_000;
    }
    static long millis(long millis, int nanos) {
        if (millis < 0 || nanos >= 0 && nanos < 1_000_000) return nanos(millis) / 1_000_000 + Integer.signum(nanos);
        throw new IllegalArgumentException("nanosecond timeout value out of range");
    }
    static boolean block(BooleanSupplier done, long timeoutNanos, boolean interruptible, boolean onMonitor) {
        Thread self = Vm.currentThread();
        long start = Vm.nanoTime();
        while (!done.getAsBoolean()) {
            long left = timeoutNanos < 0 ? -1 : Math.max(0, timeoutNanos - (Vm.nanoTime() - start));
            if (left == 0 || interruptible && self.interruptPending) return false;
            self.blockedAs = onMonitor ? Thread.State.BLOCKED
                : left < 0 ? Thread.State.WAITING : Thread.State.TIMED_WAITING;
            replace(null, self);
            Vm.park(left);
            replace(self, self.nextWaiting);
            self.nextWaiting = null;
            self.blockedAs = Thread.State.RUNNABLE;
        }
        return true;
    }
    /** Redirects the link that leads to `from`. Null is the end of the list. */
    private static void replace(Thread from, Thread to) {
        Thread before = null;
        for (Thread thread = waiting; thread != from; thread = thread.nextWaiting) before = thread;
        if (before == null) waiting = to; else before.nextWaiting = to;
    }
}
