// It has the generator that its specification gives. Without a seed it draws from the run's seed.
package java.util;

import java.io.Serializable;
import java.util.stream.IntStream;
import steplog.Vm;

public class Random implements Serializable {
    private static final long MULTIPLIER = 0x5deece66dL, MASK = (1L << 48) - 1;
    private long state;
    private Double spareGaussian;

    public Random() { this(Vm.random()); }
    public Random(long seed) { state = seed ^ MULTIPLIER; }
    public void setSeed(long seed) { state = seed ^ MULTIPLIER; spareGaussian = null; }
    protected int next(int bits) { return (int) ((state = state * MULTIPLIER + 11 & MASK) >>> 48 - bits); }
    private static void check(boolean valid, boolean hasOrigin) {
        if (valid) return;
        throw new IllegalArgumentException(hasOrigin ? "bound must be greater than origin" : "bound must be positive");
    }
    public boolean nextBoolean() { return next(1) != 0; }
    public int nextInt() { return next(32); }
    public long nextLong() { return ((long) next(32) << 32) + next(32); }
    public float nextFloat() { return next(24) / (float) (1 << 24); }
    public double nextDouble() { return (((long) next(26) << 27) + next(27)) / (double) (1L << 53); }
    public int nextInt(int bound) {
        check(bound > 0, false);
        if ((bound & bound - 1) == 0) return (int) ((long) bound * next(31) >> 31);
        for (int bits = next(31); ; bits = next(31)) if (bits - bits % bound + bound - 1 >= 0) return bits % bound;
    }
    public int nextInt(int origin, int bound) { return (int) between(origin, bound, Integer.MAX_VALUE); }
    public long nextLong(long bound) { check(bound > 0, false); return nextLong(0, bound); }
    public long nextLong(long origin, long bound) { return between(origin, bound, Long.MAX_VALUE); }
    /** Rejects the draws that would make some results more likely. `max` selects ints or longs. */
    private long between(long origin, long bound, long max) {
        check(origin < bound, true);
        while (true) {
            long size = bound - origin, draw = max == Long.MAX_VALUE ? nextLong() : nextInt(), bits = draw >>> 1 & max;
            if ((size & size - 1) == 0) return origin + (draw & size - 1);
            if (size < 0 || size > max) { if (draw >= origin && draw < bound) return draw; }
            else if (bits - bits % size <= max - (size - 1)) return origin + bits % size;
        }
    }
    public double nextDouble(double bound) {
        if (bound > 0 && Double.isFinite(bound)) return nextDouble(0, bound);
        throw new IllegalArgumentException("bound must be finite and positive");
    }
    public double nextDouble(double origin, double bound) {
        check(origin < bound && Double.isFinite(bound - origin), true);
        double value = nextDouble() * (bound - origin) + origin;
        return value < bound ? value : Vm.bitsDouble(Vm.doubleBits(bound) - 1);
    }
    public float nextFloat(float bound) {
        if (bound > 0 && Float.isFinite(bound)) return nextFloat(0, bound);
        throw new IllegalArgumentException("bound must be finite and positive");
    }
    public float nextFloat(float origin, float bound) {
        check(origin < bound && Float.isFinite(bound - origin), true);
        float value = nextFloat() * (bound - origin) + origin;
        return value < bound ? value : Vm.bitsFloat(Vm.floatBits(bound) - 1);
    }
    public void nextBytes(byte[] bytes) {
        for (int i = 0, bits = 0; i < bytes.length; i++) bytes[i] = (byte) (bits = i % 4 == 0 ? nextInt() : bits >> 8);
    }
    public double nextGaussian() {
        Double spare = spareGaussian;
        spareGaussian = null;
        while (spare == null) {
            double x = 2 * nextDouble() - 1, y = 2 * nextDouble() - 1, square = x * x + y * y;
            if (square >= 1 || square == 0) continue;
            double scale = Math.sqrt(-2 * Math.log(square) / square);
            spareGaussian = y * scale;
            spare = x * scale;
        }
        return spare;
    }
    public IntStream ints() { return IntStream.generate(() -> nextInt()); }
    public IntStream ints(long count) { return ints().limit(count); }
    public IntStream ints(int origin, int bound) { return IntStream.generate(() -> nextInt(origin, bound)); }
    public IntStream ints(long count, int origin, int bound) { return ints(origin, bound).limit(count); }
}
