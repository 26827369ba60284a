package java.text;

import java.util.*;
import steplog.DatePattern;

public abstract class DateFormat {
    final DatePattern pattern;

    DateFormat(DatePattern pattern) { this.pattern = pattern; }
    public final String format(Date date) { return pattern.format(date.fields(), true, true); }
    public final String format(Object value) {
        if (value instanceof Number millis) return format(new Date(millis.longValue()));
        if (value instanceof Date date) return format(date);
        throw new IllegalArgumentException("Cannot format given Object as a Date");
    }
    public Date parse(String text) throws ParseException { return Date.of(pattern.parse(text, "")); }
}
