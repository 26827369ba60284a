package java.math;

import steplog.Vm;

/** For amounts of money. A value or an intermediate result of more than 18 digits stops the program. */
public class BigDecimal extends Number implements Comparable<BigDecimal> {
    public static final BigDecimal ZERO = valueOf(0), ONE = valueOf(1), TEN = valueOf(10);
    private final long digits;
    private final int scale;

    private BigDecimal(long digits, int scale) { this.digits = times(digits, 1); this.scale = scale; }
    public BigDecimal(int value) { this(value, 0); }
    public BigDecimal(long value) { this(value, 0); }
    public BigDecimal(double value) {
        if (!Double.isFinite(value)) throw new NumberFormatException("Infinite or NaN");
        long fives = 1;
        int places = 0;
        for (; value != Math.rint(value); value *= 2, places++) fives = times(fives, 5);
        digits = times((long) value, fives); scale = places;
    }
    public BigDecimal(String text) {
        if (!text.matches("[-+]?([0-9]+[.]?|[.][0-9])[0-9]*([eE][-+]?[0-9]+)?")) throw malformed(text);
        String[] parts = text.split("[eE]");
        int point = parts[0].indexOf('.'), exponent = parts.length > 1 ? Integer.parseInt(parts[1]) : 0;
        long value = 0;
        for (char c : parts[0].toCharArray()) if (c >= '0') value = times(value, 10) + c - '0';
        digits = text.startsWith("-") ? -value : value;
        scale = (point < 0 ? 0 : parts[0].length() - point - 1) - exponent;
    }
    public static BigDecimal valueOf(long value) { return new BigDecimal(value, 0); }
    public static BigDecimal valueOf(long digits, int scale) { return new BigDecimal(digits, scale); }
    public static BigDecimal valueOf(double value) { return new BigDecimal(Double.toString(value)); }

    public int scale() { return scale; }
    public int signum() { return Long.signum(digits); }
    public BigDecimal negate() { return valueOf(-digits, scale); }
    public BigDecimal abs() { return digits < 0 ? negate() : this; }
    public BigDecimal add(BigDecimal other) {
        int to = Math.max(scale, other.scale);
        return valueOf(shift(digits, to - scale) + shift(other.digits, to - other.scale), to);
    }
    public BigDecimal subtract(BigDecimal other) { return add(other.negate()); }
    public BigDecimal multiply(BigDecimal by) { return valueOf(times(digits, by.digits), scale + by.scale); }
    public BigDecimal divide(BigDecimal by, int to, RoundingMode mode) {
        long a = shift(digits, to - scale + by.scale), b = shift(by.digits, scale - by.scale - to), whole = a / b;
        int sign = signum() * by.signum(), half = Long.compare(2 * Math.abs(a % b), Math.abs(b));
        boolean isAway = a % b != 0 && switch (mode) {
            case UP -> true;
            case DOWN -> false;
            case CEILING -> sign > 0;
            case FLOOR -> sign < 0;
            case HALF_UP -> half >= 0;
            case HALF_DOWN -> half > 0;
            case HALF_EVEN -> half > 0 || half == 0 && whole % 2 != 0;
            case UNNECESSARY -> throw new ArithmeticException("Rounding necessary");
        };
        return valueOf(isAway ? whole + sign : whole, to);
    }
    public BigDecimal setScale(int to) { return setScale(to, RoundingMode.UNNECESSARY); }
    public BigDecimal setScale(int to, RoundingMode mode) { return divide(ONE, to, mode); }
    public int intValue() { return (int) longValue(); }
    public long longValue() { return setScale(0, RoundingMode.DOWN).digits; }
    public float floatValue() { return Float.parseFloat(toString()); }
    public double doubleValue() { return Double.parseDouble(toString()); }
    public int compareTo(BigDecimal other) { return subtract(other).signum(); }
    public boolean equals(Object o) { return o instanceof BigDecimal it && digits == it.digits && scale == it.scale; }
    public int hashCode() { return 31 * signum() * (int) ((Math.abs(digits) >>> 32) * 31 + Math.abs(digits)) + scale; }
    public String toPlainString() {
        if (scale <= 0) return digits == 0 ? "0" : digits + "0".repeat(-scale);
        StringBuilder text = new StringBuilder("" + Math.abs(digits));
        text.insert(0, "0".repeat(Math.max(0, scale + 1 - text.length())));
        return (digits < 0 ? "-" : "") + text.insert(text.length() - scale, ".");
    }
    public String toString() {
        int places = ("" + Math.abs(digits)).length() - 1, exponent = places - scale;
        if (scale >= 0 && exponent >= -6) return toPlainString();
        return valueOf(digits, places).toPlainString() + (exponent > 0 ? "E+" : "E") + exponent;
    }

    private static long times(long a, long b) {
        if (Math.abs((double) a * b) > 1e18) Vm.unsupported("a BigDecimal of more than 18 digits");
        return a * b;
    }
    private static long shift(long value, int places) { while (places-- > 0) value = times(value, 10); return value; }
    private static NumberFormatException malformed(String text) {
        String rest = text.replaceFirst("^[-+]?[0-9]*[.]?[0-9]*", "");
        return new NumberFormatException(rest.isEmpty() ? null : "Character " + rest.charAt(0)
            + " is neither a decimal digit number, decimal point, nor \"e\" notation exponential mark.");
    }
}
