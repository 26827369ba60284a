// The Gregorian calendar.
package steplog;

import java.time.*;
import java.util.*;

public final class DateFields {
    final int year, month, day, hour, minute, second, nano;
    final long epochDay;
    /** Null for a local date or time. */
    final ZoneId zone;

    /** `local` is the date and time as if they were in UTC. */
    DateFields(Instant local, ZoneId zone) {
        epochDay = Math.floorDiv(local.getEpochSecond(), 86400L);
        long months = (epochDay + 719528) * 4800 / 146097 + 2;
        while (firstDay(months) > epochDay) months--;
        int ofDay = Math.floorMod(local.getEpochSecond(), 86400);
        year = (int) Math.floorDiv(months, 12); month = Math.floorMod(months, 12) + 1;
        day = (int) (epochDay - firstDay(months)) + 1;
        hour = ofDay / 3600; minute = ofDay / 60 % 60; second = ofDay % 60; nano = local.getNano();
        this.zone = zone;
    }
    /** The epoch day on which a month starts; month 0 is January of the year 0. */
    private static long firstDay(long month) {
        // A year that starts in March ends with its leap day.
        long year = Math.floorDiv(month - 2, 12L), inYear = month - 2 - year * 12;
        long leapDays = Math.floorDiv(year, 4L) - Math.floorDiv(year, 100L) + Math.floorDiv(year, 400L);
        return year * 365 + leapDays + (inYear * 153 + 2) / 5 - 719468;
    }
    /** From year, month, day, hour, minute, second and nanosecond. A value out of range carries over. */
    static Instant lenient(long... n) {
        long day = firstDay(n[0] * 12 + n[1] - 1) + n[2] - 1;
        return Instant.ofEpochSecond(((day * 24 + n[3]) * 60 + n[4]) * 60 + n[5], n[6]);
    }
    static Instant strict(long... n) {
        Instant local = lenient(n);
        if (!Arrays.equals(n, new DateFields(local, null).toArray())) Vm.unsupported("an invalid date or time");
        return local;
    }
    long[] toArray() { return new long[] {year, month, day, hour, minute, second, nano}; }
    /** A day that the new month lacks becomes its last. */
    Instant plusMonths(long count) {
        long months = year * 12L + month - 1 + count, length = firstDay(months + 1) - firstDay(months);
        return lenient(0, months + 1, Math.min(day, length), hour, minute, second, nano);
    }
    /** 0 for Sunday. */
    int weekday() { return Math.floorMod(epochDay + 4, 7); }
    int dayOfYear() { return (int) (epochDay - firstDay(year * 12L)) + 1; }

    String isoDate() {
        return String.format((year < 0 || year > 9999 ? "%+05d" : "%04d") + "-%02d-%02d", year, month, day);
    }
    String isoTime(boolean alwaysSeconds) {
        String text = String.format("%02d:%02d:%02d.%09d", hour, minute, second, nano).replaceFirst("\\.?(000)+$", "");
        return alwaysSeconds || second + nano > 0 ? text : text.substring(0, 5);
    }
    /** From such as 2024-02-29T23:59:58.1, if `text` has the form `regex`. */
    static Instant parseIso(CharSequence text, String regex) {
        if (!text.toString().matches("\\d{4}-\\d\\d-\\d\\d" + regex)) Vm.unsupported("parsing the date " + text);
        String[] parts = text.toString().split("\\D");
        long[] n = new long[7];
        if (parts.length > 6) parts[6] = (parts[6] + "00000000").substring(0, 9);
        for (int i = 0; i < parts.length; i++) n[i] = Long.parseLong(parts[i]);
        return strict(n);
    }
}
