// Always in UTC.
package java.util;

import steplog.*;

public final class Calendar {
    public static final int YEAR = 1, MONTH = 2, DATE = 5, DAY_OF_MONTH = 5, HOUR_OF_DAY = 11, MINUTE = 12, SECOND = 13,
        MILLISECOND = 14;
    /** As for DateFields.lenient. A value out of range carries over when the time is next read. */
    private long[] values;

    private Calendar() { setTime(new Date()); }
    public static Calendar getInstance() { return new Calendar(); }
    public static Calendar getInstance(Locale locale) { return new Calendar(); }
    private static int index(int field) {
        int index = List.of(YEAR, MONTH, DATE, HOUR_OF_DAY, MINUTE, SECOND, MILLISECOND).indexOf(field);
        if (index < 0) Vm.unsupported("the Calendar field " + field);
        return index;
    }
    public final void setTime(Date date) { values = date.fields().toArray(); }
    public void setTimeInMillis(long millis) { setTime(new Date(millis)); }
    public final Date getTime() { Date date = Date.of(DateFields.lenient(values)); setTime(date); return date; }
    public long getTimeInMillis() { return getTime().getTime(); }
    public int get(int field) {
        getTime();
        return (int) values[index(field)] / (field == MILLISECOND ? 1_000_000 : 1) - (field == MONTH ? 1 : 0);
    }
    public void set(int field, int n) {
        values[index(field)] = field == MILLISECOND ? n * 1_000_000L : field == MONTH ? n + 1 : n;
    }
    public final void set(int y, int month, int d) { set(YEAR, y); set(MONTH, month); set(DATE, d); }
    public final void set(int y, int mo, int d, int h, int mi) { set(y, mo, d); set(HOUR_OF_DAY, h); set(MINUTE, mi); }
    public final void set(int y, int mo, int d, int h, int mi, int s) { set(y, mo, d, h, mi); set(SECOND, s); }
    public void add(int field, int n) {
        if (n == 0) return;
        if (index(field) > 1) { set(field, get(field) + n); getTime(); }
        else setTime(Date.of(getTime().fields().plusMonths(field == YEAR ? 12L * n : n)));
    }
    public boolean equals(Object other) { return other instanceof Calendar it && getTime().equals(it.getTime()); }
    public int hashCode() { return getTime().hashCode(); }
    public String toString() { Vm.unsupported("Calendar.toString"); return null; }
}
