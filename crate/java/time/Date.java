// Date and Calendar, in UTC, and Timer.
package java.util;

import java.io.Serializable;
import java.text.SimpleDateFormat;
import java.time.*;
import steplog.*;

public class Date implements Serializable, Comparable<Date> {
    private long millis;

    public Date() { this(Vm.currentTimeMillis()); }
    public Date(long millis) { this.millis = millis; }
    public Date(int y, int month, int d) { this(y, month, d, 0, 0, 0); }
    public Date(int y, int month, int d, int h, int minute) { this(y, month, d, h, minute, 0); }
    public Date(int y, int month, int d, int h, int minute, int s) {
        this(of(DateFields.lenient(y + 1900, month + 1, d, h, minute, s, 0)).millis);
    }
    @Unsupported public Date(String text) {}
    public static Date from(Instant instant) { return new Date(instant.toEpochMilli()); }
    /** For an instant that was computed from fields. */
    static Date of(Instant instant) { return from(gregorian(instant)); }
    private static Instant gregorian(Instant instant) {
        if (instant.getEpochSecond() < -12212553600L) Vm.unsupported("a Date before 1583");
        return instant;
    }
    DateFields fields() { return new DateFields(gregorian(toInstant()), ZoneId.systemDefault()); }
    public long getTime() { return millis; }
    public void setTime(long millis) { this.millis = millis; }
    public Instant toInstant() { return Instant.ofEpochMilli(millis); }
    public boolean before(Date other) { return millis < other.millis; }
    public boolean after(Date other) { return millis > other.millis; }
    public int compareTo(Date other) { return Long.compare(millis, other.millis); }
    public boolean equals(Object other) { return other instanceof Date it && millis == it.millis; }
    public int hashCode() { return Long.hashCode(millis); }
    public String toString() { return new SimpleDateFormat("EEE MMM dd HH:mm:ss z yyyy").format(this); }
}

public final class Calendar {
    public static final int YEAR = 1, MONTH = 2, DATE = 5, DAY_OF_MONTH = 5, HOUR_OF_DAY = 11, MINUTE = 12, SECOND = 13,
        MILLISECOND = 14;
    /** As for DateFields.lenient. A value out of range carries over when the time is next read. */
    private long[] values;

    private Calendar() { setTime(new Date()); }
    public static Calendar getInstance() { return new Calendar(); }
    public static Calendar getInstance(Locale locale) { return new Calendar(); }
    private static int index(int field) {
        int index = List.of(YEAR, MONTH, DATE, HOUR_OF_DAY, MINUTE, SECOND, MILLISECOND).indexOf(field);
        if (index < 0) Vm.unsupported("the Calendar field " + field);
        return index;
    }
    public final void setTime(Date date) { values = date.fields().toArray(); }
    public void setTimeInMillis(long millis) { setTime(new Date(millis)); }
    public final Date getTime() { Date date = Date.of(DateFields.lenient(values)); setTime(date); return date; }
    public long getTimeInMillis() { return getTime().getTime(); }
    public int get(int field) {
        getTime();
        return (int) values[index(field)] / (field == MILLISECOND ? 1_000_000 : 1) - (field == MONTH ? 1 : 0);
    }
    public void set(int field, int n) {
        values[index(field)] = field == MILLISECOND ? n * 1_000_000L : field == MONTH ? n + 1 : n;
    }
    public final void set(int y, int month, int d) { set(YEAR, y); set(MONTH, month); set(DATE, d); }
    public final void set(int y, int mo, int d, int h, int mi) { set(y, mo, d); set(HOUR_OF_DAY, h); set(MINUTE, mi); }
    public final void set(int y, int mo, int d, int h, int mi, int s) { set(y, mo, d, h, mi); set(SECOND, s); }
    public void add(int field, int n) {
        if (n == 0) return;
        if (index(field) > 1) { set(field, get(field) + n); getTime(); }
        else setTime(Date.of(getTime().fields().plusMonths(field == YEAR ? 12L * n : n)));
    }
    public boolean equals(Object other) { return other instanceof Calendar it && getTime().equals(it.getTime()); }
    public int hashCode() { return getTime().hashCode(); }
    public String toString() { Vm.unsupported("Calendar.toString"); return null; }
}

public abstract class TimerTask implements Runnable {
    long dueMillis, periodMillis;
    boolean isFixedRate, isUsed, isOver;

    protected TimerTask() {}
    public abstract void run();
    public boolean cancel() { boolean wasPending = isUsed && !isOver; isUsed = isOver = true; return wasPending; }
}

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
