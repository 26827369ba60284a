package java.util.concurrent;

import steplog.WaitSet;

abstract class Outcome<V> implements Future<V> {
    final WaitSet waiters = new WaitSet();
    boolean isSettled;
    V result;
    Throwable failure;

    public boolean isDone() { return isSettled; }
    public V get() throws InterruptedException, ExecutionException {
        waiters.await(() -> isSettled, -1);
        return report();
    }
    public V get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (!waiters.await(() -> isSettled, unit.limit(timeout))) throw new TimeoutException();
        return report();
    }
    Throwable reportedCause() { return failure; }
    /** Tells an exercise's checker, because nothing is printed. */
    static Throwable thrownByTask(Throwable e) { taskFailed(e.toString()); return e; }
    private static native void taskFailed(String exception);
    private V report() throws ExecutionException {
        if (isCancelled()) throw (CancellationException) failure;
        if (failure != null) throw new ExecutionException(reportedCause());
        return result;
    }
    boolean settle(V result, Throwable failure) {
        if (isSettled) return false;
        this.result = result;
        this.failure = failure;
        waiters.signalAll();
        return isSettled = true;
    }
}
