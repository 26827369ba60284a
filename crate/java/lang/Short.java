package java.lang;

public final class Short extends Number implements Comparable<Short> {
    public static final short MIN_VALUE = -32768, MAX_VALUE = 32767;
    public static final int SIZE = 16, BYTES = 2;
    private static final Short[] CACHE = new Short[256];
    private final short value;

    private Short(short value) { this.value = value; }
    public static Short valueOf(short n) {
        if (n != (byte) n) return new Short(n);
        return CACHE[n + 128] != null ? CACHE[n + 128] : (CACHE[n + 128] = new Short(n));
    }
    public static Short valueOf(String text) { return valueOf(parseShort(text)); }
    public static Short valueOf(String text, int radix) { return valueOf(parseShort(text, radix)); }
    public static short parseShort(String text) { return parseShort(text, 10); }
    public static short parseShort(String text, int radix) { return (short) Integer.parse(text, radix, MAX_VALUE); }
    public static int toUnsignedInt(short value) { return value & 0xffff; }
    public static int compare(short a, short b) { return a - b; }
    public static int hashCode(short value) { return value; }
    public static String toString(short value) { return Long.toString(value); }
    public int intValue() { return value; }
    public long longValue() { return value; }
    public float floatValue() { return value; }
    public double doubleValue() { return value; }
    public int compareTo(Short other) { return compare(value, other.value); }
    public boolean equals(Object other) { return other instanceof Short box && box.value == value; }
    public int hashCode() { return hashCode(value); }
    public String toString() { return toString(value); }
}
