package java.time;

import java.time.chrono.*;
import java.time.format.DateTimeFormatter;
import steplog.*;

public final class LocalDateTime extends Timed<LocalDateTime> implements ChronoLocalDateTime<LocalDate> {
    LocalDateTime(Instant local) { super(local, null); }
    LocalDateTime at(Instant local) { return new LocalDateTime(local); }
    public static LocalDateTime now() { return new LocalDateTime(Instant.now()); }
    public static LocalDateTime now(ZoneId zone) { return ofInstant(Instant.now(), zone); }
    public static LocalDateTime ofInstant(Instant at, ZoneId zone) { return new LocalDateTime(localAt(at, zone)); }
    public static LocalDateTime of(LocalDate d, LocalTime t) { return d.atStartOfDay().plus(t.local.sinceEpoch); }
    public static LocalDateTime of(int y, int mo, int d, int h, int mi) { return of(y, mo, d, h, mi, 0, 0); }
    public static LocalDateTime of(int y, int mo, int d, int h, int mi, int s) { return of(y, mo, d, h, mi, s, 0); }
    public static LocalDateTime of(int y, int mo, int d, int h, int mi, int s, int nano) {
        return new LocalDateTime(DateFields.strict(y, mo, d, h, mi, s, nano));
    }
    public static LocalDateTime parse(CharSequence text) {
        return new LocalDateTime(DateFields.parseIso(text, "T\\d\\d:\\d\\d(:\\d\\d(\\.\\d{1,9})?)?"));
    }
    public static LocalDateTime parse(CharSequence text, DateTimeFormatter formatter) {
        return formatter.pattern == null ? parse(text) : new LocalDateTime(formatter.pattern.parse("" + text, "yMdH"));
    }
    public ZonedDateTime atZone(ZoneId zone) { return new ZonedDateTime(local, zone); }
    public Instant toInstant(ZoneOffset offset) { return atZone(offset).toInstant(); }
    public long toEpochSecond(ZoneOffset offset) { return atZone(offset).toEpochSecond(); }
    public int compareTo(ChronoLocalDateTime<?> other) {
        LocalDateTime it = (LocalDateTime) other;
        return compareDates(it) != 0 ? compareDates(it) : toLocalTime().compareTo(it.toLocalTime());
    }
}
