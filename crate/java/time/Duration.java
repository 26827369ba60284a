// The only TemporalAmount.
package java.time;

import java.io.Serializable;
import java.time.temporal.*;
import steplog.*;

public final class Duration implements TemporalAmount, Comparable<Duration>, Serializable {
    private static final long BILLION = 1_000_000_000;
    public static final Duration ZERO = new Duration(0, 0);
    private final long seconds;
    private final int nanos; // never negative

    private Duration(long seconds, int nanos) { this.seconds = seconds; this.nanos = nanos; }
    public static Duration ofSeconds(long seconds, long nanos) {
        return new Duration(Math.addExact(seconds, Math.floorDiv(nanos, BILLION)), (int) Math.floorMod(nanos, BILLION));
    }
    public static Duration ofNanos(long nanos) { return ofSeconds(0, nanos); }
    public static Duration ofMillis(long millis) { return ofSeconds(millis / 1000, millis % 1000 * 1_000_000); }
    public static Duration ofSeconds(long seconds) { return new Duration(seconds, 0); }
    public static Duration ofMinutes(long minutes) { return ofSeconds(Math.multiplyExact(minutes, 60L)); }
    public static Duration ofHours(long hours) { return ofSeconds(Math.multiplyExact(hours, 3600L)); }
    public static Duration ofDays(long days) { return ofSeconds(Math.multiplyExact(days, 86400L)); }
    public static Duration of(long amount, TemporalUnit unit) { return unit.getDuration().multipliedBy(amount); }
    public static Duration between(Temporal from, Temporal to) {
        if (from instanceof LocalDate) Vm.unsupported("a Duration between dates");
        return Moment.position(to, from).sinceEpoch.minus(Moment.position(from, from).sinceEpoch);
    }
    public Duration plus(Duration d) { return ofSeconds(Math.addExact(seconds, d.seconds), nanos + d.nanos); }
    public Duration minus(Duration d) { return ofSeconds(Math.subtractExact(seconds, d.seconds), nanos - d.nanos); }
    public Duration plus(long amount, TemporalUnit unit) { return plus(of(amount, unit)); }
    public Duration minus(long amount, TemporalUnit unit) { return minus(of(amount, unit)); }
    public Duration plusNanos(long amount) { return plus(ofNanos(amount)); }
    public Duration plusMillis(long amount) { return plus(ofMillis(amount)); }
    public Duration plusSeconds(long amount) { return plus(ofSeconds(amount)); }
    public Duration plusMinutes(long amount) { return plus(ofMinutes(amount)); }
    public Duration plusHours(long amount) { return plus(ofHours(amount)); }
    public Duration plusDays(long amount) { return plus(ofDays(amount)); }
    public Duration minusNanos(long amount) { return minus(ofNanos(amount)); }
    public Duration minusMillis(long amount) { return minus(ofMillis(amount)); }
    public Duration minusSeconds(long amount) { return minus(ofSeconds(amount)); }
    public Duration minusMinutes(long amount) { return minus(ofMinutes(amount)); }
    public Duration minusHours(long amount) { return minus(ofHours(amount)); }
    public Duration minusDays(long amount) { return minus(ofDays(amount)); }
    public Duration multipliedBy(long factor) {
        long whole = Math.addExact(Math.multiplyExact(seconds, factor), factor / BILLION * nanos);
        return ofSeconds(whole, factor % BILLION * nanos);
    }
    public Duration dividedBy(long divisor) {
        if (divisor == 0) throw new ArithmeticException("Cannot divide by zero");
        return ofNanos(divisibleNanos() / divisor);
    }
    public long dividedBy(Duration divisor) { return divisibleNanos() / divisor.divisibleNanos(); }
    private long divisibleNanos() {
        if (Math.abs(seconds) > 9 * BILLION) Vm.unsupported("dividing a Duration of centuries");
        return toNanos();
    }
    public Duration negated() { return ZERO.minus(this); }
    public Duration abs() { return isNegative() ? negated() : this; }
    public boolean isZero() { return seconds == 0 && nanos == 0; }
    public boolean isNegative() { return seconds < 0; }
    public long getSeconds() { return seconds; }
    public int getNano() { return nanos; }
    /** In units of a fraction of a second, rounded towards zero. */
    private long count(long perSecond) {
        int carry = seconds < 0 ? 1 : 0;
        long fraction = (nanos - carry * BILLION) / (BILLION / perSecond);
        return Math.addExact(Math.multiplyExact(seconds + carry, perSecond), fraction);
    }
    public long toNanos() { return count(BILLION); }
    public long toMillis() { return count(1000); }
    public long toSeconds() { return seconds; }
    public long toMinutes() { return seconds / 60; }
    public long toHours() { return seconds / 3600; }
    public long toDays() { return seconds / 86400; }
    public int toMillisPart() { return nanos / 1_000_000; }
    public int toSecondsPart() { return (int) (seconds % 60); }
    public int toMinutesPart() { return (int) (toMinutes() % 60); }
    public int toHoursPart() { return (int) (toHours() % 24); }
    public int compareTo(Duration d) { return seconds == d.seconds ? nanos - d.nanos : seconds < d.seconds ? -1 : 1; }
    public boolean equals(Object other) { return other instanceof Duration d && compareTo(d) == 0; }
    public int hashCode() { return Long.hashCode(seconds) + 51 * nanos; }
    public String toString() {
        long whole = count(1), fraction = seconds < 0 && nanos > 0 ? BILLION - nanos : nanos;
        long hours = whole / 3600, minutes = whole / 60 % 60;
        String text = (hours == 0 ? "" : hours + "H") + (minutes == 0 ? "" : minutes + "M");
        if (whole % 60 == 0 && nanos == 0 && whole != 0) return "PT" + text;
        String decimals = String.format(".%09d", fraction).replaceFirst("\\.?0*$", "");
        return "PT" + text + (seconds < 0 ? "-" : "") + Math.abs(whole % 60) + decimals + "S";
    }
}
