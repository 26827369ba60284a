package java.time;

import java.time.chrono.*;
import java.time.temporal.*;

public final class LocalDate extends Dated<LocalDate> implements ChronoLocalDate {
    LocalDate(Instant local) { super(local.truncatedTo(ChronoUnit.DAYS), null); }
    LocalDate at(Instant local) { return new LocalDate(local); }
    public static LocalDate now() { return new LocalDate(Instant.now()); }
    public static LocalDate now(ZoneId zone) { return LocalDateTime.now(zone).toLocalDate(); }
    public static LocalDate of(int y, int month, int d) { return LocalDateTime.of(y, month, d, 0, 0).toLocalDate(); }
    public LocalDateTime atStartOfDay() { return new LocalDateTime(local); }
    public ZonedDateTime atStartOfDay(ZoneId zone) { return new ZonedDateTime(local, zone); }
    public int compareTo(ChronoLocalDate other) { return compareDates((LocalDate) other); }
    public String toString() { return fields.isoDate(); }
}
