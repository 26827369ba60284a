package java.lang;

public final class Byte extends Number implements Comparable<Byte> {
    public static final byte MIN_VALUE = -128, MAX_VALUE = 127;
    public static final int SIZE = 8, BYTES = 1;
    private static final Byte[] CACHE = new Byte[256];
    private final byte value;

    private Byte(byte value) { this.value = value; }
    public static Byte valueOf(byte n) {
        return CACHE[n + 128] != null ? CACHE[n + 128] : (CACHE[n + 128] = new Byte(n));
    }
    public static Byte valueOf(String text) { return valueOf(parseByte(text)); }
    public static Byte valueOf(String text, int radix) { return valueOf(parseByte(text, radix)); }
    public static byte parseByte(String text) { return parseByte(text, 10); }
    public static byte parseByte(String text, int radix) { return (byte) Integer.parse(text, radix, MAX_VALUE); }
    public static int toUnsignedInt(byte value) { return value & 0xff; }
    public static int compare(byte a, byte b) { return a - b; }
    public static int hashCode(byte value) { return value; }
    public static String toString(byte value) { return Long.toString(value); }
    public int intValue() { return value; }
    public long longValue() { return value; }
    public float floatValue() { return value; }
    public double doubleValue() { return value; }
    public int compareTo(Byte other) { return compare(value, other.value); }
    public boolean equals(Object other) { return other instanceof Byte box && box.value == value; }
    public int hashCode() { return hashCode(value); }
    public String toString() { return toString(value); }
}
