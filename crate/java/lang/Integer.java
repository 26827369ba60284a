package java.lang;

import steplog.Vm;

public final class Integer extends Number implements Comparable<Integer> {
    public static final int MIN_VALUE = 0x80000000, MAX_VALUE = 0x7fffffff, SIZE = 32, BYTES = 4;
    private static final Integer[] CACHE = new Integer[256];
    private final int value;

    public Integer(int value) { this.value = value; }
    public Integer(String text) { value = parseInt(text); }
    public static Integer valueOf(int n) {
        if (n != (byte) n) return new Integer(n);
        return CACHE[n + 128] != null ? CACHE[n + 128] : (CACHE[n + 128] = new Integer(n));
    }
    public static Integer valueOf(String text) { return valueOf(parseInt(text)); }
    public static Integer valueOf(String text, int radix) { return valueOf(parseInt(text, radix)); }
    public static int parseInt(String text) { return parseInt(text, 10); }
    public static int parseInt(String text, int radix) { return (int) Long.parse(text, radix, MAX_VALUE); }
    public static int parseInt(CharSequence text, int begin, int end, int radix) {
        return (int) Long.parse(text, begin, end, radix, MAX_VALUE);
    }
    static int parse(String text, int radix, int max) {
        int value = parseInt(text, radix);
        if (value <= max && value >= -max - 1) return value;
        throw new NumberFormatException("Value out of range. Value:\"" + text + "\" Radix:" + radix);
    }
    public static String toString(int value) { return Long.toString(value, 10); }
    public static String toString(int value, int radix) { return Long.toString(value, radix); }
    public static long toUnsignedLong(int value) { return value & 0xffffffffL; }
    public static String toHexString(int value) { return Long.toHexString(toUnsignedLong(value)); }
    public static String toOctalString(int value) { return Long.toOctalString(toUnsignedLong(value)); }
    public static String toBinaryString(int value) { return Long.toBinaryString(toUnsignedLong(value)); }
    public static int bitCount(int n) { return Long.bitCount(toUnsignedLong(n)); }
    public static int numberOfLeadingZeros(int n) { return Long.numberOfLeadingZeros(toUnsignedLong(n)) - 32; }
    public static int numberOfTrailingZeros(int n) { return n == 0 ? 32 : Long.numberOfTrailingZeros(n); }
    public static int highestOneBit(int n) { return n == 0 ? 0 : 1 << 31 - numberOfLeadingZeros(n); }
    public static int rotateLeft(int n, int bits) { return n << bits | n >>> -bits; }
    public static int signum(int value) { return compare(value, 0); }
    public static int sum(int a, int b) { return a + b; }
    public static int max(int a, int b) { return Math.max(a, b); }
    public static int min(int a, int b) { return Math.min(a, b); }
    public static int compare(int a, int b) { return a < b ? -1 : a == b ? 0 : 1; }
    public static int hashCode(int value) { return value; }
    public int intValue() { return value; }
    public long longValue() { return value; }
    public float floatValue() { return value; }
    public double doubleValue() { return value; }
    public int compareTo(Integer other) { return compare(value, other.value); }
    public boolean equals(Object other) { return other instanceof Integer box && box.value == value; }
    public int hashCode() { return hashCode(value); }
    public String toString() { return toString(value); }
    public static Integer getInteger(String key, int fallback) { return getInteger(key, valueOf(fallback)); }
    public static Integer getInteger(String key, Integer fallback) {
        String text = System.getProperty(key, "");
        if (text.matches("[-+]?[0#].+")) Vm.unsupported("Integer.getInteger with a radix prefix");
        try { return valueOf(text); } catch (NumberFormatException e) { return fallback; }
    }
}
