package java.time;

import java.time.chrono.*;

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
