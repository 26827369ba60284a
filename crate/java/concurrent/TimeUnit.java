package java.util.concurrent;

import java.time.Duration;
import steplog.Threads;

public enum TimeUnit {
    NANOSECONDS(1), MICROSECONDS(1_000), MILLISECONDS(1_000_000), SECONDS(1_000_000_000),
    MINUTES(60_000_000_000L), HOURS(3_600_000_000_000L), DAYS(86_400_000_000_000L);

    private final long nanos;

    TimeUnit(long nanos) { this.nanos = nanos; }
    public long convert(long time, TimeUnit from) {
        if (from.nanos <= nanos) return time / (nanos / from.nanos);
        long factor = from.nanos / nanos, max = Long.MAX_VALUE / factor;
        return time > max ? Long.MAX_VALUE : time < -max ? Long.MIN_VALUE : time * factor;
    }
    public long convert(Duration duration) {
        int borrow = duration.getSeconds() < 0 && duration.getNano() > 0 ? 1 : 0;
        long whole = convert(duration.getSeconds() + borrow, SECONDS);
        long sum = whole + convert(duration.getNano() - borrow * SECONDS.nanos, NANOSECONDS);
        return whole > 0 && sum < 0 ? Long.MAX_VALUE : whole < 0 && sum > 0 ? Long.MIN_VALUE : sum;
    }
    public long toNanos(long time) { return NANOSECONDS.convert(time, this); }
    public long toMicros(long time) { return MICROSECONDS.convert(time, this); }
    public long toMillis(long time) { return MILLISECONDS.convert(time, this); }
    public long toSeconds(long time) { return SECONDS.convert(time, this); }
    public long toMinutes(long time) { return MINUTES.convert(time, this); }
    public long toHours(long time) { return HOURS.convert(time, this); }
    public long toDays(long time) { return DAYS.convert(time, this); }
    public void sleep(long time) throws InterruptedException { if (time > 0) Threads.sleep(toNanos(time)); }
    /** For Threads.await, to which a negative timeout means none. */
    long limit(long timeout) { return Math.max(0, toNanos(timeout)); }
}
