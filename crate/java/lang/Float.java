package java.lang;

import steplog.*;

public final class Float extends Number implements Comparable<Float> {
    public static final float MIN_VALUE = 1.4e-45f, MAX_VALUE = 3.4028235e38f;
    public static final float NaN = 0f / 0f, POSITIVE_INFINITY = 1f / 0f, NEGATIVE_INFINITY = -1f / 0f;
    public static final int SIZE = 32, BYTES = 4;
    private final float value;

    private Float(float value) { this.value = value; }
    public static Float valueOf(float value) { return new Float(value); }
    public static Float valueOf(String text) { return new Float(parseFloat(text)); }
    public static float parseFloat(String text) { return (float) Double.parse(text.trim(), true); }
    public static String toString(float value) { return Decimal.toString(value, true); }
    public static int floatToRawIntBits(float value) { return Vm.floatBits(value); }
    public static int floatToIntBits(float value) { return isNaN(value) ? 0x7fc00000 : Vm.floatBits(value); }
    public static float intBitsToFloat(int bits) { return Vm.bitsFloat(bits); }
    public static int compare(float a, float b) { return Double.compare(a, b); }
    public static int hashCode(float value) { return floatToIntBits(value); }
    public static boolean isNaN(float value) { return value != value; }
    public static boolean isInfinite(float value) { return Math.abs(value) == POSITIVE_INFINITY; }
    public static boolean isFinite(float value) { return Math.abs(value) <= MAX_VALUE; }
    public static float sum(float a, float b) { return a + b; }
    public static float max(float a, float b) { return Math.max(a, b); }
    public static float min(float a, float b) { return Math.min(a, b); }
    public boolean isNaN() { return isNaN(value); }
    public boolean isInfinite() { return isInfinite(value); }
    public int intValue() { return (int) value; }
    public long longValue() { return (long) value; }
    public float floatValue() { return value; }
    public double doubleValue() { return value; }
    public int compareTo(Float other) { return compare(value, other.value); }
    public boolean equals(Object other) { return other instanceof Float box && compareTo(box) == 0; }
    public int hashCode() { return hashCode(value); }
    public String toString() { return toString(value); }
}
