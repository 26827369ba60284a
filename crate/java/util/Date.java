// Always in UTC.
package java.util;

import java.io.Serializable;
import java.text.SimpleDateFormat;
import java.time.*;
import steplog.*;

public class Date implements Serializable, Comparable<Date> {
    private long millis;

    public Date() { this(Vm.currentTimeMillis()); }
    public Date(long millis) { this.millis = millis; }
    public Date(int y, int month, int d) { this(y, month, d, 0, 0, 0); }
    public Date(int y, int month, int d, int h, int minute) { this(y, month, d, h, minute, 0); }
    public Date(int y, int month, int d, int h, int minute, int s) {
        this(of(DateFields.lenient(y + 1900, month + 1, d, h, minute, s, 0)).millis);
    }
    public static Date from(Instant instant) { return new Date(instant.toEpochMilli()); }
    /** For an instant that was computed from fields. */
    static Date of(Instant instant) { return from(gregorian(instant)); }
    private static Instant gregorian(Instant instant) {
        if (instant.getEpochSecond() < -12212553600L) Vm.unsupported("a Date before 1583");
        return instant;
    }
    DateFields fields() { return new DateFields(gregorian(toInstant()), ZoneId.systemDefault()); }
    public long getTime() { return millis; }
    public void setTime(long millis) { this.millis = millis; }
    public Instant toInstant() { return Instant.ofEpochMilli(millis); }
    public boolean before(Date other) { return millis < other.millis; }
    public boolean after(Date other) { return millis > other.millis; }
    public int compareTo(Date other) { return Long.compare(millis, other.millis); }
    public boolean equals(Object other) { return other instanceof Date it && millis == it.millis; }
    public int hashCode() { return Long.hashCode(millis); }
    public String toString() { return new SimpleDateFormat("EEE MMM dd HH:mm:ss z yyyy").format(this); }
}
