package java.time;

import java.time.temporal.*;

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
