// Dates and times of day, and the zones that have one offset. The default zone is UTC.
package java.time;

import java.io.Serializable;
import java.time.chrono.*;
import java.time.format.DateTimeFormatter;
import java.time.temporal.*;
import java.util.Map;
import steplog.*;

public class ZoneId {
    private final String id;
    final int offset; // in seconds

    ZoneId(String id, int offset) { this.id = id != null ? id : offsetId(offset); this.offset = offset; }
    public static ZoneId systemDefault() { return of("UTC"); }
    public static ZoneId of(String id) {
        if (id.equals("UTC") || id.equals("GMT")) return new ZoneId(id, 0);
        if (id.equals("Asia/Shanghai")) return new ZoneId(id, 8 * 3600);
        if (!id.matches("(UTC|GMT)[+-].*")) return ZoneOffset.of(id);
        ZoneOffset offset = ZoneOffset.of(id.substring(3));
        return new ZoneId(id.substring(0, 3) + offset.getId().replace("Z", ""), offset.offset);
    }
    public static ZoneId of(String id, Map<String, String> aliases) { return of(aliases.getOrDefault(id, id)); }
    String offsetId() { return offsetId(offset); }
    private static String offsetId(int offset) {
        int minutes = Math.abs(offset) / 60;
        return offset == 0 ? "Z" : String.format("%s%02d:%02d", offset < 0 ? "-" : "+", minutes / 60, minutes % 60);
    }
    public String getId() { return id; }
    public boolean equals(Object other) { return other instanceof ZoneId it && id.equals(it.id); }
    public int hashCode() { return this instanceof ZoneOffset ? offset : id.hashCode(); }
    public String toString() { return id; }
}

public final class ZoneOffset extends ZoneId {
    public static final ZoneOffset UTC = new ZoneOffset(0);

    private ZoneOffset(int offset) { super(null, offset); }
    public static ZoneOffset ofHours(int hours) { return of(String.format("%+d", hours)); }
    public static ZoneOffset of(String id) {
        if (!id.matches("Z|[+-](\\d|(0\\d|1[0-7])(:?[0-5]\\d)?)")) Vm.unsupported("the time zone " + id);
        String digits = id.substring(1).replace(":", "");
        int n = Integer.parseInt(digits.length() > 2 ? digits : digits + "00"), seconds = n / 100 * 3600 + n % 100 * 60;
        return n == 0 ? UTC : new ZoneOffset(id.startsWith("-") ? -seconds : seconds);
    }
}

abstract class Moment<T> implements Temporal, Serializable {
    /** The date and time as if they were in UTC. */
    final Instant local;
    final DateFields fields;

    Moment(Instant local, ZoneId zone) { this.local = local; fields = new DateFields(local, zone); }
    static Instant localAt(Instant instant, ZoneId zone) {
        if (zone.getId().contains("/") && instant.getEpochSecond() < 694224000) Vm.unsupported(zone + " before 1992");
        return instant.plusSeconds(zone.offset);
    }
    abstract T at(Instant local);
    Instant instant() { return fields.zone == null ? local : local.minusSeconds(fields.zone.offset); }
    /** Where `other` is on the timeline of `first`. */
    static Instant position(Object other, Object first) {
        if (other.getClass() != first.getClass()) Vm.unsupported("the time between values of different classes");
        return other instanceof Moment<?> it ? it.instant() : (Instant) other;
    }
    long countUntil(Temporal end, TemporalUnit unit) {
        if (this instanceof LocalDate && unit != ChronoUnit.DAYS) Vm.unsupported(unit + " between dates");
        return Duration.between(instant(), position(end, this)).dividedBy(unit.getDuration());
    }
    public String format(DateTimeFormatter formatter) { return formatter.format(this); }
    int compareDates(Moment<?> other) {
        DateFields a = fields, b = other.fields;
        return a.year != b.year ? a.year - b.year : a.month != b.month ? a.month - b.month : a.day - b.day;
    }
    public boolean equals(Object other) { return other instanceof Moment && toString().equals(other.toString()); }
    public int hashCode() {
        int date = fields.year & -2048 ^ (fields.year << 11) + (fields.month << 6) + fields.day;
        long nanos = Math.floorMod(local.getEpochSecond(), 86400L) * 1_000_000_000 + fields.nano;
        int zone = fields.zone == null ? 0 : fields.zone.offset ^ Integer.rotateLeft(fields.zone.hashCode(), 3);
        return (this instanceof LocalTime ? 0 : date) ^ Long.hashCode(nanos) ^ zone;
    }
}

abstract class Dated<T> extends Moment<T> {
    Dated(Instant local, ZoneId zone) { super(local, zone); }
    public int getYear() { return fields.year; }
    public int getMonthValue() { return fields.month; }
    public int getDayOfMonth() { return fields.day; }
    public T plusDays(long days) { return at(local.plus(Duration.ofDays(days))); }
    public T plusMonths(long months) { return at(fields.plusMonths(months)); }
    public T minusDays(long days) { return plusDays(-days); }
    public T minusMonths(long months) { return plusMonths(-months); }
}

abstract class Timed<T> extends Dated<T> {
    Timed(Instant local, ZoneId zone) { super(local, zone); }
    public int getHour() { return fields.hour; }
    public int getMinute() { return fields.minute; }
    public int getSecond() { return fields.second; }
    public T plus(TemporalAmount amount) { return at(local.plus(amount)); }
    public T plus(long amount, TemporalUnit unit) { return at(local.plus(amount, unit)); }
    public T plusHours(long hours) { return plus(Duration.ofHours(hours)); }
    public T plusMinutes(long minutes) { return plus(Duration.ofMinutes(minutes)); }
    public T plusSeconds(long seconds) { return plus(Duration.ofSeconds(seconds)); }
    public T minus(TemporalAmount amount) { return at(local.minus(amount)); }
    public T minus(long amount, TemporalUnit unit) { return at(local.minus(amount, unit)); }
    public T minusHours(long hours) { return plusHours(-hours); }
    public T minusMinutes(long minutes) { return plusMinutes(-minutes); }
    public T minusSeconds(long seconds) { return plusSeconds(-seconds); }
    public T truncatedTo(TemporalUnit unit) { return at(local.truncatedTo(unit)); }
    public LocalDate toLocalDate() { return new LocalDate(local); }
    public LocalTime toLocalTime() { return new LocalTime(local); }
    public String toString() { return fields.isoDate() + "T" + fields.isoTime(false); }
}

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

public final class LocalTime extends Moment<LocalTime> implements Comparable<LocalTime> {
    LocalTime(Instant local) { super(local.minus(local.truncatedTo(ChronoUnit.DAYS).sinceEpoch), null); }
    LocalTime at(Instant local) { return new LocalTime(local); }
    public static LocalTime now() { return new LocalTime(Instant.now()); }
    public static LocalTime now(ZoneId zone) { return LocalDateTime.now(zone).toLocalTime(); }
    public int compareTo(LocalTime other) { return Integer.signum(local.compareTo(other.local)); }
    public String toString() { return fields.isoTime(false); }
}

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

public final class ZonedDateTime extends Timed<ZonedDateTime> implements ChronoZonedDateTime<LocalDate> {
    ZonedDateTime(Instant local, ZoneId zone) { super(localAt(local.minusSeconds(zone.offset), zone), zone); }
    ZonedDateTime at(Instant local) { return new ZonedDateTime(local, fields.zone); }
    public static ZonedDateTime now() { return now(ZoneId.systemDefault()); }
    public static ZonedDateTime now(ZoneId zone) { return Instant.now().atZone(zone); }
    public Instant toInstant() { return instant(); }
    public long toEpochSecond() { return instant().getEpochSecond(); }
    public LocalDateTime toLocalDateTime() { return new LocalDateTime(local); }
    public int compareTo(ChronoZonedDateTime<?> other) {
        ZonedDateTime it = (ZonedDateTime) other;
        int order = instant().compareTo(it.instant());
        if (order == 0) order = toLocalDateTime().compareTo(it.toLocalDateTime());
        return order != 0 ? order : fields.zone.getId().compareTo(it.fields.zone.getId());
    }
    public String toString() {
        ZoneId zone = fields.zone;
        return super.toString() + zone.offsetId() + (zone instanceof ZoneOffset ? "" : "[" + zone + "]");
    }
}
