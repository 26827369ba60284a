package java.util;

public abstract class TimerTask implements Runnable {
    long dueMillis, periodMillis;
    boolean isFixedRate, isUsed, isOver;

    protected TimerTask() {}
    public abstract void run();
    public boolean cancel() { boolean wasPending = isUsed && !isOver; isUsed = isOver = true; return wasPending; }
}
