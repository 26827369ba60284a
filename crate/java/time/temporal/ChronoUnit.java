// Only the units that have an exact length.
package java.time.temporal;

import java.time.*;

public enum ChronoUnit implements TemporalUnit {
    NANOS(1), MICROS(1000), MILLIS(1_000_000), SECONDS(1_000_000_000), MINUTES(60_000_000_000L),
    HOURS(3_600_000_000_000L), HALF_DAYS(43_200_000_000_000L), DAYS(86_400_000_000_000L);

    private final long nanos;

    ChronoUnit(long nanos) { this.nanos = nanos; }
    public Duration getDuration() { return Duration.ofNanos(nanos); }
    public long between(Temporal from, Temporal to) {
        return from instanceof Instant instant ? instant.until(to, this) : ((Moment<?>) from).countUntil(to, this);
    }
    public String toString() { return name().charAt(0) + name().toLowerCase().substring(1).replace("_d", "D"); }
}
