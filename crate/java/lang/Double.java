package java.lang;

import steplog.*;

public final class Double extends Number implements Comparable<Double> {
    public static final double MIN_VALUE = 4.9e-324, MAX_VALUE = 1.7976931348623157e308;
    public static final double NaN = 0.0 / 0.0, POSITIVE_INFINITY = 1.0 / 0.0, NEGATIVE_INFINITY = -1.0 / 0.0;
    public static final int SIZE = 64, BYTES = 8;
    private final double value;

    public Double(double value) { this.value = value; }
    public Double(String text) { value = parseDouble(text); }
    public static Double valueOf(double value) { return new Double(value); }
    public static Double valueOf(String text) { return new Double(parseDouble(text)); }
    public static double parseDouble(String text) { return parse(text.trim(), false); }
    static double parse(String text, boolean single) {
        if (text.isEmpty()) throw new NumberFormatException("empty String");
        int[] match = Vm.find("^([+-]?(?:\\d+\\.?\\d*|\\.\\d+)(?:[eE][+-]?\\d+)?)[fFdD]?$", text, 0);
        String number = match.length == 0 ? null : text.substring(0, match[3]);
        if (number != null) return single ? Vm.parseFloat(number) : Vm.parseDouble(number);
        if (Vm.find("^[+-]?NaN$", text, 0).length > 0) return NaN;
        if (Vm.find("^[+-]?Infinity$", text, 0).length > 0) return (text.startsWith("-") ? -1 : 1) * POSITIVE_INFINITY;
        if (Vm.find("^[+-]?0[xX].*[pP]", text, 0).length > 0) Vm.unsupported("hexadecimal floating-point text");
        if (Vm.find("^[+-]?\\d*\\.\\d*\\.", text, 0).length > 0) throw new NumberFormatException("multiple points");
        throw new NumberFormatException("For input string: \"" + text + "\"");
    }
    public static String toString(double value) { return Decimal.toString(value, false); }
    public static long doubleToRawLongBits(double value) { return Vm.doubleBits(value); }
    public static long doubleToLongBits(double value) { return isNaN(value) ? 0x7ff8L << 48 : Vm.doubleBits(value); }
    public static double longBitsToDouble(long bits) { return Vm.bitsDouble(bits); }
    public static int compare(double a, double b) {
        return a < b ? -1 : a > b ? 1 : Long.compare(doubleToLongBits(a), doubleToLongBits(b));
    }
    public static int hashCode(double value) { return Long.hashCode(doubleToLongBits(value)); }
    public static boolean isNaN(double value) { return value != value; }
    public static boolean isInfinite(double value) { return Math.abs(value) == POSITIVE_INFINITY; }
    public static boolean isFinite(double value) { return Math.abs(value) <= MAX_VALUE; }
    public static double sum(double a, double b) { return a + b; }
    public static double max(double a, double b) { return Math.max(a, b); }
    public static double min(double a, double b) { return Math.min(a, b); }
    public boolean isNaN() { return isNaN(value); }
    public boolean isInfinite() { return isInfinite(value); }
    public int intValue() { return (int) value; }
    public long longValue() { return (long) value; }
    public float floatValue() { return (float) value; }
    public double doubleValue() { return value; }
    public int compareTo(Double other) { return compare(value, other.value); }
    public boolean equals(Object other) { return other instanceof Double box && compareTo(box) == 0; }
    public int hashCode() { return hashCode(value); }
    public String toString() { return toString(value); }
}
