// String.format and printf. An instance is one format specifier.
package steplog;

import java.math.*;
import java.text.SimpleDateFormat;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.*;

public final class Formatter {
    private static final String TIME_SUFFIXES = "FTRYmdHMSL",
        TIME_PATTERNS = "yyyy-MM-dd HH:mm:ss HH:mm yyyy MM dd HH mm ss SSS";
    private final String source;
    private String flags = "";
    private int end;
    private final int begin, index, width, precision;
    private final char conversion;

    static StringBuilder append(StringBuilder out, String format, Object[] args) {
        Formatter[] specifiers = new Formatter[format.length()];
        int count = 0, done = 0, next = 0, at = -1;
        for (; format.indexOf("%", done) >= 0; done = specifiers[count++].end) {
            specifiers[count] = new Formatter(format, format.indexOf("%", done));
        }
        done = 0;
        for (int i = 0; i < count; i++) {
            Formatter specifier = specifiers[i];
            out.append(format.substring(done, specifier.begin));
            done = specifier.end;
            boolean takesArgument = specifier.conversion != 'n' && specifier.conversion != '%';
            if (takesArgument && !specifier.has('<')) at = specifier.index > 0 ? specifier.index - 1 : next++;
            if (takesArgument && (at < 0 || args != null && at >= args.length)) {
                throw new MissingFormatArgumentException(specifier.source);
            }
            String text = specifier.convert(takesArgument && args != null ? args[at] : null);
            if (specifier.conversion != '%' && specifier.conversion < 'a') text = text.toUpperCase();
            String padding = " ".repeat(Math.max(0, specifier.width - text.length()));
            out.append(specifier.has('-') ? text + padding : padding + text);
        }
        return out.append(format.substring(done));
    }
    /** Parses %[index$][flags][width][.precision]conversion. */
    private Formatter(String format, int begin) {
        this.begin = begin;
        end = begin + 1;
        int first = number(format);
        if (first >= 0 && peek(format) == '$') { index = first; end++; } else { index = -1; end = begin + 1; }
        while ("-#+ 0,(<".indexOf(peek(format)) >= 0) flags += format.charAt(end++);
        width = number(format);
        boolean hasPoint = peek(format) == '.';
        if (hasPoint) end++;
        precision = hasPoint ? number(format) : -1;
        conversion = peek(format);
        boolean isComplete = (conversion == '%' || conversion < 128 && Character.isLetter(conversion))
            && hasPoint == precision >= 0;
        if (!isComplete || "sdfnSbBcCoxXeE%hHgGaAtT".indexOf(conversion) < 0) {
            char culprit = isComplete ? conversion : format.charAt(Math.min(begin + 1, format.length() - 1));
            throw new UnknownFormatConversionException("" + culprit);
        }
        if (conversion == 't' && end + 1 < format.length()) end++;
        source = format.substring(begin, ++end);
        if (precision >= 0 && "doxXcCnt%".contains("" + conversion)) {
            throw new IllegalFormatPrecisionException(precision);
        }
        String allowed = switch (conversion) {
            case 'd', 'f', 'g', 'G' -> "-<0+ ,(";
            case 'e', 'E' -> "-<0+ (";
            case 'o', 'x', 'X' -> "-<0#";
            case 's', 'S', 'b', 'B', 'c', 'C', 'h', 'H' -> "-<";
            case 't' -> TIME_SUFFIXES.contains(source.substring(source.length() - 1)) ? "-<" : null;
            case '%', 'n' -> "-";
            default -> null;
        };
        boolean valid = allowed != null && index != 0 && !(has('+') && has(' ')) && !(has('-') && has('0'))
            && (width < 0 ? !has('-') && !has('0') : conversion != 'n');
        for (char c : flags.toCharArray()) {
            valid = valid && allowed.indexOf(c) >= 0 && flags.indexOf(c) == flags.lastIndexOf(c);
        }
        if (!valid) Vm.unsupported("the format specifier " + source);
    }
    private char peek(String format) { return end < format.length() ? format.charAt(end) : 0; }
    private int number(String format) {
        int start = end;
        while (peek(format) >= '0' && peek(format) <= '9') end++;
        return start == end ? -1 : Integer.parseInt(format.substring(start, end));
    }
    private boolean has(char flag) { return !flags.isEmpty() && flags.indexOf(flag) >= 0; }
    private String convert(Object arg) {
        char kind = Character.toLowerCase(conversion);
        if (kind == 'n' || kind == '%') return kind == 'n' ? "\n" : "%";
        if (kind == 'h' && arg != null) arg = Integer.toHexString(arg.hashCode());
        if (kind == 'b' || kind == 's' || kind == 'h' || arg == null) {
            String text = kind == 'b' && !(arg instanceof Boolean) ? "" + (arg != null) : "" + arg;
            return precision >= 0 && precision < text.length() ? text.substring(0, precision) : text;
        }
        int bits = arg instanceof Long ? 64 : arg instanceof Integer ? 32 : arg instanceof Short ? 16
            : arg instanceof Byte ? 8 : 0;
        long whole = bits > 0 ? ((Number) arg).longValue() : 0, unsigned = whole & -1L >>> -bits;
        if (kind == 'c' && arg instanceof Character) return arg.toString();
        if (kind == 'c' && bits > 0 && bits < 64) return Character.toString((int) whole);
        if (kind == 'd' && bits > 0) return signed(whole < 0, Long.toString(whole).substring(whole < 0 ? 1 : 0), "");
        if (kind == 'x' && bits > 0) return fill(has('#') ? "0x" : "", Long.toHexString(unsigned));
        if (kind == 'o' && bits > 0) return fill(has('#') ? "0" : "", Long.toOctalString(unsigned));
        if (kind == 't') return time(arg instanceof Calendar calendar ? calendar.getTime() : arg);
        if (kind >= 'e' && kind <= 'g' && arg instanceof BigDecimal amount) return exact(amount);
        if (kind >= 'e' && kind <= 'g' && (arg instanceof Double || arg instanceof Float)) {
            return real(((Number) arg).doubleValue(), precision < 0 ? 6 : precision);
        }
        throw new IllegalFormatConversionException(kind, arg.getClass());
    }
    private String time(Object arg) {
        char suffix = source.charAt(source.length() - 1);
        String pattern = TIME_PATTERNS.split(" ")[TIME_SUFFIXES.indexOf(suffix)];
        if (arg instanceof Date || arg instanceof Long) return new SimpleDateFormat(pattern).format(arg);
        if (arg instanceof TemporalAccessor value) return DateTimeFormatter.ofPattern(pattern).format(value);
        throw new IllegalFormatConversionException(suffix, arg.getClass());
    }
    private String exact(BigDecimal amount) {
        if (conversion != 'f') Vm.unsupported(source + " with a BigDecimal");
        String text = amount.abs().setScale(precision < 0 ? 6 : precision, RoundingMode.HALF_UP).toPlainString();
        int point = (text + ".").indexOf('.');
        return signed(amount.signum() < 0, text.substring(0, point), text.substring(point));
    }
    private String real(double value, int places) {
        if (value != value) return "NaN";
        boolean negative = Vm.doubleBits(value) < 0;
        if (Double.isInfinite(value)) return sign(negative) + (negative && has('(') ? "Infinity)" : "Infinity");
        Decimal d = new Decimal(Math.abs(value), false, true);
        boolean isGeneral = Character.toLowerCase(conversion) == 'g';
        if (isGeneral) places = Math.max(1, places) - 1;
        d.round((conversion == 'f' ? d.point : 1) + places);
        boolean isPlain = conversion == 'f' || isGeneral && d.point > -4 && d.point <= places + 1;
        if (isGeneral && isPlain) places -= d.point - 1;
        String dot = places > 0 ? "." : "";
        if (isPlain) return signed(negative, d.whole(), dot + d.range(d.point, d.point + places));
        int power = Math.abs(d.point - 1);
        String exponent = (d.point > 0 ? "e+" : "e-") + (power < 10 ? "0" : "") + power;
        return signed(negative, d.range(0, 1), dot + d.range(1, 1 + places) + exponent);
    }
    private String sign(boolean minus) { return minus ? has('(') ? "(" : "-" : has('+') ? "+" : has(' ') ? " " : ""; }
    private String signed(boolean negative, String whole, String rest) {
        StringBuilder text = new StringBuilder(whole);
        for (int i = whole.length() - 3; i > 0 && has(','); i -= 3) text.insert(i, ',');
        return fill(sign(negative), text + rest + (negative && has('(') ? ")" : ""));
    }
    private String fill(String prefix, String text) {
        return prefix + (has('0') ? "0".repeat(Math.max(0, width - prefix.length() - text.length())) : "") + text;
    }
}
