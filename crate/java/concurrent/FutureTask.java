package java.util.concurrent;

import java.util.*;

public class FutureTask<V> extends Outcome<V> implements Runnable {
    private final Callable<V> task;
    private Thread runner;
    private boolean wasCancelled;

    public FutureTask(Callable<V> task) { this.task = Objects.requireNonNull(task); }
    public FutureTask(Runnable task, V result) { this(Executors.callable(task, result)); }
    public boolean isCancelled() { return wasCancelled; }
    public boolean cancel(boolean mayInterrupt) {
        if (!settle(null, new CancellationException())) return false;
        if (mayInterrupt && runner != null) runner.interrupt();
        return wasCancelled = true;
    }
    public void run() { attempt(true); }
    public String toString() {
        String done = failure == null ? "Completed normally" : "Completed exceptionally: " + failure;
        String status = wasCancelled ? "Cancelled" : isSettled ? done : "Not completed, task = " + task;
        return super.toString() + "[" + status + "]";
    }
    void attempt(boolean isLast) {
        if (isSettled || runner != null) return;
        runner = Thread.currentThread();
        try { V value = task.call(); if (isLast) settle(value, null); } catch (Throwable e) { settle(null, thrownByTask(e)); }
        runner = null;
    }
}
