// Always in UTC.
package java.text;

import java.util.*;
import steplog.DatePattern;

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
