package java.time;

import java.io.Serializable;
import java.time.format.DateTimeFormatter;
import java.time.temporal.*;
import steplog.*;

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
