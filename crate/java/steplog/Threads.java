// Sleep, and waiting without a WaitSet of one's own.
package steplog;

import java.util.function.BooleanSupplier;

public final class Threads {
    /** For conditions that seldom change. One that changes with each task or record needs a set of its own. */
    private static final WaitSet SHARED = new WaitSet();

    public static boolean await(BooleanSupplier done, long timeoutNanos) throws InterruptedException {
        return SHARED.await(done, timeoutNanos);
    }
    public static boolean awaitUninterruptibly(BooleanSupplier done, long timeoutNanos) {
        return SHARED.awaitUninterruptibly(done, timeoutNanos);
    }
    public static void signal() { SHARED.signalAll(); }
    public static void sleep(long nanos) throws InterruptedException {
        if (nanos == 0) Vm.park(0);
        new WaitSet().block(() -> false, nanos, true, false);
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
}
