// The patterns of DateTimeFormatter and SimpleDateFormat in the locale en_US.
package steplog;

import java.time.*;
import java.util.*;
import java.util.regex.*;

public final class DatePattern {
    private static final String WEEKDAYS = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday",
        MONTHS = "January February March April May June July August September October November December";
    final String source;
    /** That of SimpleDateFormat, in which S counts milliseconds. */
    private final boolean isLegacy;
    /** Each is a run of one letter, or a quote and then literal text. */
    private final List<String> parts = new ArrayList<>();

    DatePattern(String source, boolean isLegacy, Locale locale) {
        this.source = source; this.isLegacy = isLegacy;
        String numbers = "y{1,4}|MM?|dd?|HH?|hh?|mm?|ss?|S{1,9}|DD?D?|XXX|Z" + (isLegacy ? "" : "|uuuu");
        String names = "|YYYY|MMMM?|E{1,4}|a" + (isLegacy ? "|z{1,3}" : "");
        for (int at = 0, end; at < source.length(); at = end) {
            char c = source.charAt(at);
            end = at + 1;
            if (c == '\'') {
                end = source.indexOf(c, end) + 1;
                require(end > 0 && !source.startsWith("'", end));
                parts.add(end == at + 2 ? "''" : source.substring(at, end - 1));
            } else if (c < 128 && Character.isLetter(c)) {
                while (source.startsWith("" + c, end)) end++;
                parts.add(source.substring(at, end));
                require(source.substring(at, end).matches(locale == Locale.US ? numbers + names : numbers));
            } else {
                require(isLegacy || "[]{}#".indexOf(c) < 0);
                parts.add("'" + c);
            }
        }
    }
    private void require(boolean holds) { if (!holds) Vm.unsupported("this use of the date pattern " + source); }
    private boolean uses(String letters) { return parts.stream().anyMatch(it -> letters.indexOf(it.charAt(0)) >= 0); }

    String format(DateFields it, boolean hasDate, boolean hasTime) {
        require((hasDate ? it.year > 0 && it.year < 10000 : !uses("yuYMdDE")) && (hasTime || !uses("HhmsSa")));
        require(it.zone != null || !uses("XZ"));
        StringBuilder text = new StringBuilder();
        for (String part : parts) text.append(format(it, part, part.length()));
        return text.toString();
    }
    private String format(DateFields it, String part, int width) {
        return switch (part.charAt(0)) {
            case 'y', 'u' -> pad(width == 2 ? it.year % 100 : it.year, width);
            // A week belongs to the year of its Saturday.
            case 'Y' -> pad(it.month == 12 && it.day + 6 - it.weekday() > 31 ? it.year + 1 : it.year, width);
            case 'M' -> width < 3 ? pad(it.month, width) : name(MONTHS, it.month - 1, width);
            case 'd' -> pad(it.day, width);
            case 'D' -> pad(it.dayOfYear(), width);
            case 'E' -> name(WEEKDAYS, it.weekday(), width);
            case 'a' -> it.hour < 12 ? "AM" : "PM";
            case 'H' -> pad(it.hour, width);
            case 'h' -> pad((it.hour + 11) % 12 + 1, width);
            case 'm' -> pad(it.minute, width);
            case 's' -> pad(it.second, width);
            case 'S' -> isLegacy ? pad(it.nano / 1_000_000, width) : pad(it.nano, 9).substring(0, width);
            case 'X' -> it.zone.offsetId();
            case 'Z' -> it.zone.offsetId().replace("Z", "+0000").replace(":", "");
            case 'z' -> it.zone.getId();
            default -> part.substring(1);
        };
    }
    private static String pad(int n, int width) { return "0".repeat(Math.max(0, width - ("" + n).length())) + n; }
    private static String name(String names, int index, int width) {
        return width < 4 ? names.split(" ")[index].substring(0, 3) : names.split(" ")[index];
    }

    /** Only numbers, and only valid text. The pattern must have each of the letters `needed`. */
    Instant parse(String text, String needed) {
        StringBuilder regex = new StringBuilder(), letters = new StringBuilder();
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i);
            if (part.startsWith("'")) { regex.append(Pattern.quote(part.substring(1))); continue; }
            require(part.matches("yyyy|MM?|dd?|HH?|mm?|ss?|SSS") && letters.indexOf(part.substring(0, 1)) < 0);
            boolean isFree = (isLegacy || part.length() == 1) && !part.equals("yyyy")
                && (i + 1 == parts.size() || parts.get(i + 1).startsWith("'"));
            regex.append(isFree ? "(\\d{1,9})" : "(\\d{" + part.length() + "})");
            letters.append(part.charAt(0));
        }
        for (char letter : needed.toCharArray()) require(uses("" + letter));
        require(isLegacy || (uses("s") || !uses("S")) && (uses("m") || !uses("s")));
        Matcher match = Pattern.compile(regex.toString()).matcher(text);
        if (!match.matches()) Vm.unsupported("parsing the date " + text + " as " + source);
        long[] n = {1970, 1, 1, 0, 0, 0, 0};
        for (int i = 0; i < letters.length(); i++) {
            n["yMdHmsS".indexOf(letters.charAt(i))] = Long.parseLong(match.group(i + 1));
        }
        n[6] *= 1_000_000;
        return isLegacy ? DateFields.lenient(n) : DateFields.strict(n);
    }
}
