package java.lang;

import java.util.concurrent.ThreadLocalRandom;
import steplog.Vm;

public final class Math {
    public static final double PI = 3.141592653589793, E = 2.718281828459045;

    private Math() {}
    public static int abs(int a) { return a < 0 ? -a : a; }
    public static long abs(long a) { return a < 0 ? -a : a; }
    public static float abs(float a) { return a <= 0 ? 0 - a : a; }
    public static double abs(double a) { return a <= 0 ? 0 - a : a; }
    public static int max(int a, int b) { return a > b ? a : b; }
    public static long max(long a, long b) { return a > b ? a : b; }
    public static float max(float a, float b) { return (float) max((double) a, (double) b); }
    public static double max(double a, double b) { return Double.compare(a, b) > 0 ? a : b; }
    public static int min(int a, int b) { return a < b ? a : b; }
    public static long min(long a, long b) { return a < b ? a : b; }
    public static float min(float a, float b) { return -max(-a, -b); }
    public static double min(double a, double b) { return -max(-a, -b); }
    public static float signum(float a) { return a > 0 ? 1 : a < 0 ? -1 : a; }
    public static double signum(double a) { return a > 0 ? 1 : a < 0 ? -1 : a; }
    public static int round(float a) { return (int) floor(a + 0.5); }
    public static long round(double a) { return (long) floor(a) + (a - floor(a) >= 0.5 ? 1 : 0); }
    public static int floorDiv(int a, int b) { return (int) floorDiv((long) a, (long) b); }
    public static long floorDiv(long a, int b) { return floorDiv(a, (long) b); }
    public static long floorDiv(long a, long b) { return a / b - (a % b != 0 && (a ^ b) < 0 ? 1 : 0); }
    public static int floorMod(int a, int b) { return a - floorDiv(a, b) * b; }
    public static int floorMod(long a, int b) { return (int) floorMod(a, (long) b); }
    public static long floorMod(long a, long b) { return a - floorDiv(a, b) * b; }
    private static long exact(long result, boolean fits, String type) {
        if (!fits) throw new ArithmeticException(type + " overflow");
        return result;
    }
    public static int toIntExact(long a) { return (int) exact(a, a == (int) a, "integer"); }
    public static int addExact(int a, int b) { return toIntExact((long) a + b); }
    public static int subtractExact(int a, int b) { return toIntExact((long) a - b); }
    public static int multiplyExact(int a, int b) { return toIntExact((long) a * b); }
    public static long multiplyExact(long a, int b) { return multiplyExact(a, (long) b); }
    public static long addExact(long a, long b) { return exact(a + b, a + b < a == b < 0, "long"); }
    public static long subtractExact(long a, long b) { return exact(a - b, a - b > a == b < 0, "long"); }
    public static long multiplyExact(long a, long b) {
        return exact(a * b, b == 0 || a * b / b == a && (b != -1 || a != Long.MIN_VALUE), "long");
    }
    public static double sqrt(double a) { return Vm.math(0, a, 0); }
    public static double floor(double a) { return Vm.math(1, a, 0); }
    public static double ceil(double a) { return Vm.math(2, a, 0); }
    public static double rint(double a) { return Vm.math(3, a, 0); }
    public static double pow(double a, double b) {
        double rough = abs(a) == 1 && !Double.isFinite(b) ? Double.NaN : Vm.math(4, a, b);
        if (b != (int) b || b == 0 || !(abs(rough) > 1e-280 && abs(rough) < 1e280)) return rough;
        // HotSpot nearly always rounds correctly, so pow(10, -5) is 1.0E-5. Pairs of doubles give that precision.
        double[] base = {a, 0}, result = {1, 0};
        if (b < 0) {
            double[] one = product(base, new double[] {1 / a, 0});
            base = new double[] {1 / a, (1 - one[0] - one[1]) / a};
        }
        for (long n = (long) abs(b); n > 0; n /= 2, base = product(base, base)) {
            if (n % 2 == 1) result = product(result, base);
        }
        return result[0];
    }
    /** Dekker's product of two numbers, each the sum of a double and a far smaller one. */
    private static double[] product(double[] x, double[] y) {
        double a = x[0] * 134217729 - (x[0] * 134217729 - x[0]), b = x[0] - a, high = x[0] * y[0];
        double c = y[0] * 134217729 - (y[0] * 134217729 - y[0]), d = y[0] - c;
        double low = a * c - high + a * d + b * c + b * d + (x[0] * y[1] + x[1] * y[0]);
        return new double[] {high + low, low - (high + low - high)};
    }
    public static double exp(double a) { return Vm.math(5, a, 0); }
    public static double log(double a) { return Vm.math(6, a, 0); }
    public static double log10(double a) { return Vm.math(7, a, 0); }
    public static double sin(double a) { return Vm.math(8, a, 0); }
    public static double cos(double a) { return Vm.math(9, a, 0); }
    public static double tan(double a) { return Vm.math(10, a, 0); }
    public static double atan2(double y, double x) { return Vm.math(11, y, x); }
    public static double cbrt(double a) { return Vm.math(12, a, 0); }
    public static double hypot(double x, double y) { return Vm.math(13, x, y); }
    public static double toRadians(double degrees) { return degrees * (PI / 180); }
    public static double toDegrees(double radians) { return radians * (180 / PI); }
    public static double random() { return ThreadLocalRandom.current().nextDouble(); }
}
