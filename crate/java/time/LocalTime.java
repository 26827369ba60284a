package java.time;

import java.time.temporal.*;

public final class LocalTime extends Moment<LocalTime> implements Comparable<LocalTime> {
    LocalTime(Instant local) { super(local.minus(local.truncatedTo(ChronoUnit.DAYS).sinceEpoch), null); }
    LocalTime at(Instant local) { return new LocalTime(local); }
    public static LocalTime now() { return new LocalTime(Instant.now()); }
    public static LocalTime now(ZoneId zone) { return LocalDateTime.now(zone).toLocalTime(); }
    public int compareTo(LocalTime other) { return Integer.signum(local.compareTo(other.local)); }
    public String toString() { return fields.isoTime(false); }
}
