// SimpleDateFormat, in UTC.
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

public class SimpleDateFormat extends DateFormat {
    private final Locale locale;

    public SimpleDateFormat() { this("M/d/yy, h:mm a"); }
    public SimpleDateFormat(String pattern) { this(pattern, Locale.US); }
    public SimpleDateFormat(String pattern, Locale locale) {
        super(new DatePattern(pattern, true, locale));
        this.locale = locale;
    }
    public int hashCode() { return pattern.source.hashCode(); }
    public boolean equals(Object other) {
        return other instanceof SimpleDateFormat it && getClass() == it.getClass() && locale == it.locale
            && pattern.source.equals(it.pattern.source);
    }
}

public class ParseException extends Exception {
    public ParseException(String message, int offset) { super(message); }
}
