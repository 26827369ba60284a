package java.time;

import java.io.Serializable;
import java.time.temporal.*;
import steplog.*;

public final class Instant implements Temporal, Comparable<Instant>, Serializable {
    public static final Instant EPOCH = new Instant(Duration.ZERO);
    final Duration sinceEpoch;

    private Instant(Duration sinceEpoch) {
        if (Math.abs(sinceEpoch.toDays()) > 365_000_000_000L) Vm.unsupported("an Instant in a billion years");
        this.sinceEpoch = sinceEpoch;
    }
    public static Instant now() { return ofEpochMilli(Vm.currentTimeMillis()); }
    public static Instant ofEpochMilli(long millis) { return new Instant(Duration.ofMillis(millis)); }
    public static Instant ofEpochSecond(long seconds) { return ofEpochSecond(seconds, 0); }
    public static Instant ofEpochSecond(long seconds, long nanos) {
        return new Instant(Duration.ofSeconds(seconds, nanos));
    }
    public static Instant parse(CharSequence text) {
        return DateFields.parseIso(text, "T\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?Z");
    }
    public ZonedDateTime atZone(ZoneId zone) { return new ZonedDateTime(Moment.localAt(this, zone), zone); }
    public long getEpochSecond() { return sinceEpoch.getSeconds(); }
    public int getNano() { return sinceEpoch.getNano(); }
    public long toEpochMilli() { return sinceEpoch.minusNanos(getNano() % 1_000_000).toMillis(); }
    public Instant plus(TemporalAmount amount) { return new Instant(sinceEpoch.plus((Duration) amount)); }
    public Instant minus(TemporalAmount amount) { return new Instant(sinceEpoch.minus((Duration) amount)); }
    public Instant plus(long amount, TemporalUnit unit) { return plus(Duration.of(amount, unit)); }
    public Instant minus(long amount, TemporalUnit unit) { return minus(Duration.of(amount, unit)); }
    public Instant plusNanos(long amount) { return plus(Duration.ofNanos(amount)); }
    public Instant plusMillis(long amount) { return plus(Duration.ofMillis(amount)); }
    public Instant plusSeconds(long amount) { return plus(Duration.ofSeconds(amount)); }
    public Instant minusNanos(long amount) { return minus(Duration.ofNanos(amount)); }
    public Instant minusMillis(long amount) { return minus(Duration.ofMillis(amount)); }
    public Instant minusSeconds(long amount) { return minus(Duration.ofSeconds(amount)); }
    public Instant truncatedTo(TemporalUnit unit) {
        long ofDay = Math.floorMod(getEpochSecond(), 86400L) * 1_000_000_000 + getNano();
        return minusNanos(ofDay % unit.getDuration().toNanos());
    }
    public long until(Temporal end, TemporalUnit unit) {
        Instant last = Moment.position(end, this);
        if (unit == ChronoUnit.MILLIS) return Math.subtractExact(last.toEpochMilli(), toEpochMilli());
        Duration span = Duration.between(this, end), step = unit.getDuration();
        return step.getSeconds() == 0 ? span.toNanos() / step.getNano() : span.count(1) / step.getSeconds();
    }
    public boolean isBefore(Instant other) { return compareTo(other) < 0; }
    public boolean isAfter(Instant other) { return compareTo(other) > 0; }
    public int compareTo(Instant other) { return sinceEpoch.compareTo(other.sinceEpoch); }
    public boolean equals(Object other) { return other instanceof Instant instant && compareTo(instant) == 0; }
    public int hashCode() { return sinceEpoch.hashCode(); }
    public String toString() {
        DateFields fields = new DateFields(this, null);
        return fields.isoDate() + "T" + fields.isoTime(true) + "Z";
    }
}
