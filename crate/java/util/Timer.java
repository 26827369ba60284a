package java.util;

import steplog.*;

public class Timer {
    private static int created;
    private final Queue<TimerTask> tasks = new PriorityQueue<>(Comparator.comparingLong(it -> it.dueMillis));
    private boolean isCancelled;

    public Timer() { this(false); }
    public Timer(boolean isDaemon) { this("Timer-" + created++, isDaemon); }
    public Timer(String name) { this(name, false); }
    public Timer(String name, boolean isDaemon) {
        Thread thread = new Thread(() -> { try { while (!isCancelled) runNext(); } finally { cancel(); } }, name);
        thread.setDaemon(isDaemon);
        thread.start();
    }
    public void schedule(TimerTask task, long delay) { add(task, after(delay), null, false); }
    public void schedule(TimerTask task, Date time) { add(task, time, null, false); }
    public void schedule(TimerTask task, long delay, long period) { add(task, after(delay), period, false); }
    public void schedule(TimerTask task, Date time, long period) { add(task, time, period, false); }
    public void scheduleAtFixedRate(TimerTask task, long delay, long period) { add(task, after(delay), period, true); }
    public void scheduleAtFixedRate(TimerTask task, Date time, long period) { add(task, time, period, true); }
    public void cancel() { isCancelled = true; tasks.clear(); Threads.signal(); }
    private static Date after(long delay) {
        if (delay < 0) throw new IllegalArgumentException("Negative delay.");
        return new Date(Vm.currentTimeMillis() + delay);
    }
    private void add(TimerTask task, Date time, Long period, boolean isFixedRate) {
        if (period != null && period <= 0) throw new IllegalArgumentException("Non-positive period.");
        if (time.getTime() < 0) throw new IllegalArgumentException("Illegal execution time.");
        if (isCancelled) throw new IllegalStateException("Timer already cancelled.");
        if (task.isUsed) throw new IllegalStateException("Task already scheduled or cancelled");
        task.dueMillis = time.getTime(); task.periodMillis = period == null ? 0 : period;
        task.isFixedRate = isFixedRate; task.isUsed = true;
        tasks.add(task);
        Threads.signal();
    }
    private void runNext() {
        TimerTask task = tasks.peek();
        long now = Vm.currentTimeMillis();
        if (task == null || task.dueMillis > now) {
            long nanos = task == null ? -1 : Threads.nanos(task.dueMillis - now);
            Threads.awaitUninterruptibly(() -> isCancelled || tasks.peek() != task, nanos);
        } else if (!tasks.poll().isOver) {
            task.dueMillis = (task.isFixedRate ? task.dueMillis : now) + task.periodMillis;
            if (task.periodMillis == 0) task.isOver = true; else tasks.add(task);
            task.run();
        }
    }
}
