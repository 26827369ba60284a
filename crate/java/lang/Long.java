package java.lang;

import steplog.Vm;

public final class Long extends Number implements Comparable<Long> {
    public static final long MIN_VALUE = 0x8000000000000000L, MAX_VALUE = 0x7fffffffffffffffL;
    public static final int SIZE = 64, BYTES = 8;
    private static final String DIGITS = "0123456789abcdefghijklmnopqrstuvwxyz";
    private static final Long[] CACHE = new Long[256];
    private final long value;

    public Long(long value) { this.value = value; }
    public Long(String text) { value = parseLong(text); }
    public static Long valueOf(long n) {
        int slot = (byte) n + 128;
        return n != (byte) n ? new Long(n) : CACHE[slot] != null ? CACHE[slot] : (CACHE[slot] = new Long(n));
    }
    public static Long valueOf(String text) { return valueOf(parseLong(text)); }
    public static Long valueOf(String text, int radix) { return valueOf(parseLong(text, radix)); }
    public static long parseLong(String text) { return parse(text, 10, MAX_VALUE); }
    public static long parseLong(String text, int radix) { return parse(text, radix, MAX_VALUE); }
    public static long parseLong(CharSequence text, int begin, int end, int radix) {
        return parse(text, begin, end, radix, MAX_VALUE);
    }
    static long parse(CharSequence text, int begin, int end, int radix, long max) {
        String part = text.toString().substring(begin, end);
        int at = part.startsWith("-") || part.startsWith("+") ? 1 : 0;
        if (at == part.length()) Vm.unsupported("parsing a number without digits");
        try {
            for (; ; at++) {
                long value = parse(part.substring(0, at + 1), radix, max);
                if (at + 1 == part.length()) return value;
            }
        } catch (NumberFormatException e) {
            throw new NumberFormatException("Error at index " + at + " in: \"" + part + "\"");
        }
    }
    static long parse(String text, int radix, long max) {
        if (text == null) throw new NumberFormatException("Cannot parse null string");
        if (radix < 2) throw new NumberFormatException("radix " + radix + " less than Character.MIN_RADIX");
        if (radix > 36) throw new NumberFormatException("radix " + radix + " greater than Character.MAX_RADIX");
        boolean negative = text.startsWith("-");
        int at = negative || text.startsWith("+") ? 1 : 0;
        boolean valid = at < text.length();
        // The sum is negative because that range is larger.
        long sum = 0, min = negative ? -max - 1 : -max;
        while (valid && at < text.length()) {
            int digit = Character.digit(text.charAt(at++), radix);
            valid = digit >= 0 && sum >= (min + digit) / radix;
            sum = sum * radix - digit;
        }
        if (valid) return negative ? sum : -sum;
        String suffix = radix == 10 ? "" : " under radix " + radix;
        throw new NumberFormatException("For input string: \"" + text + "\"" + suffix);
    }
    public static String toString(long value) { return toString(value, 10); }
    public static String toString(long value, int radix) {
        if (radix < 2 || radix > 36) radix = 10;
        char[] chars = new char[radix < 10 ? 65 : 20];
        int at = chars.length;
        long rest = value < 0 ? value : -value;
        do chars[--at] = Vm.charAt(DIGITS, (int) -(rest % radix)); while ((rest /= radix) != 0);
        if (value < 0) chars[--at] = '-';
        return Vm.fromChars(chars, at, chars.length - at);
    }
    private static String unsigned(long value, int bits) {
        return toString(value >= 0 ? value : value >>> bits, 1 << bits)
            + (value >= 0 ? "" : toString(value & (1 << bits) - 1, 16));
    }
    public static String toHexString(long value) { return unsigned(value, 4); }
    public static String toOctalString(long value) { return unsigned(value, 3); }
    public static String toBinaryString(long value) { return unsigned(value, 1); }
    public static int bitCount(long n) { return n == 0 ? 0 : 1 + bitCount(n & n - 1); }
    public static int numberOfTrailingZeros(long n) { return n == 0 ? 64 : 63 - numberOfLeadingZeros(n & -n); }
    public static int numberOfLeadingZeros(long n) {
        int length = 0;
        for (int step = 32; step > 0; step /= 2) if (n >>> length + step != 0) length += step;
        return n == 0 ? 64 : 63 - length;
    }
    public static long rotateLeft(long n, int bits) { return n << bits | n >>> -bits; }
    public static int signum(long value) { return compare(value, 0); }
    public static long sum(long a, long b) { return a + b; }
    public static long max(long a, long b) { return Math.max(a, b); }
    public static long min(long a, long b) { return Math.min(a, b); }
    public static int compare(long a, long b) { return a < b ? -1 : a == b ? 0 : 1; }
    public static int hashCode(long value) { return (int) (value ^ value >>> 32); }
    public int intValue() { return (int) value; }
    public long longValue() { return value; }
    public float floatValue() { return value; }
    public double doubleValue() { return value; }
    public int compareTo(Long other) { return compare(value, other.value); }
    public boolean equals(Object other) { return other instanceof Long box && box.value == value; }
    public int hashCode() { return hashCode(value); }
    public String toString() { return toString(value); }
}
