package java.time.format;

import java.time.*;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import steplog.*;

public final class DateTimeFormatter {
    public static final DateTimeFormatter ISO_LOCAL_DATE_TIME = new DateTimeFormatter(null, null);
    /** Null for the ISO format. */
    final DatePattern pattern;
    private final ZoneId zone;

    private DateTimeFormatter(DatePattern pattern, ZoneId zone) { this.pattern = pattern; this.zone = zone; }
    public static DateTimeFormatter ofPattern(String pattern) { return ofPattern(pattern, Locale.US); }
    public static DateTimeFormatter ofPattern(String pattern, Locale locale) {
        return new DateTimeFormatter(new DatePattern(pattern, false, locale), null);
    }
    public DateTimeFormatter withZone(ZoneId zone) { return new DateTimeFormatter(pattern, zone); }
    public String format(TemporalAccessor value) {
        if (zone != null && value instanceof ZonedDateTime zoned) value = zoned.toInstant();
        if (zone != null && value instanceof Instant instant) value = instant.atZone(zone);
        if (value instanceof Instant || pattern == null && !(value instanceof Timed)) {
            Vm.unsupported("formatting a field that " + value.getClass().getSimpleName() + " lacks");
        }
        DateFields it = ((Moment<?>) value).fields;
        if (pattern != null) return pattern.format(it, !(value instanceof LocalTime), !(value instanceof LocalDate));
        return it.isoDate() + "T" + (it.nano == 0 ? it.isoTime(true) : it.isoTime(true).replaceFirst("0+$", ""));
    }
}
