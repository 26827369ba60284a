// The boxes, Math, and the digits of doubles and floats.
import java.util.*;

public class Numbers extends Checks {
    public static void main(String[] args) {
        for (long n : new long[] {0, 1, -1, 127, 128, -129, 1L << 31, 123456789012L, Long.MIN_VALUE, Long.MAX_VALUE}) {
            int i = (int) n;
            row(n, Long.toHexString(n), Long.toOctalString(n), Long.toBinaryString(n), Long.toString(n, 36),
                Long.hashCode(n),
                Long.bitCount(n), Long.numberOfLeadingZeros(n), Long.numberOfTrailingZeros(n), Long.parseLong("" + n));
            row(Integer.toHexString(i), Integer.highestOneBit(i), Integer.rotateLeft(i, 5), Integer.signum(i),
                Integer.valueOf(i) == Integer.valueOf(i), Long.valueOf(n) == Long.valueOf(n),
                Long.valueOf(n).shortValue());
            row(Math.abs(i), Math.floorMod(n, 7), Math.floorDiv(n, -7L), Math.floorMod(i, -3), Math.floorDiv(i, -1));
            show(() -> Math.addExact(n, n), () -> Math.subtractExact(-2, n), () -> Math.multiplyExact(n, -1L),
                () -> Math.toIntExact(n));
        }
        for (String s : new String[] {"+7", "-128", "128", "-", "", " 1", "2147483648", "-2147483648", "1.5", "ff",
            null}) {
            show(() -> Integer.parseInt(s), () -> Long.parseLong(s, 16), () -> Byte.valueOf(s));
        }
        for (String s : "1e3| -.5f |1.|.|1e|NaN|-Infinity|1,5||1.2.3|1e400|0.1|4.9e-324|inf".split("\\|")) {
            show(() -> Double.parseDouble(s), () -> Float.valueOf(s));
        }
        double[] edges = {0.0, -0.0, 0.5, -0.5, 2.5, 0.49999999999999994, 1e7, 9999999, 1e-3, 9.99e-4, 2e23, 1e23,
            0.1 + 0.2,
            4503599627370497.0, Double.MIN_VALUE, Double.MAX_VALUE, Double.NaN, Double.NEGATIVE_INFINITY};
        for (double d : edges) {
            row(d, (float) d, Math.round(d), Math.round((float) d), Math.rint(d), Math.ceil(d), Math.abs(d),
                Math.signum(d),
                Math.max(d, 0.0), Math.min(0.0, d), Math.sqrt(d), Math.pow(1, d), Double.hashCode(d),
                Double.compare(d, 0));
        }
        row(Math.pow(2, 10), Math.pow(10, -3), Math.log10(1000), Math.exp(0), Math.hypot(3, 4), Math.toDegrees(1),
            Math.cbrt(27));
        row(Boolean.parseBoolean("TRUE"), Boolean.valueOf("yes"), Boolean.TRUE.hashCode(),
            Integer.valueOf(1).equals(1L),
            Double.valueOf(0.0).equals(-0.0), Short.compare((short) 1, (short) 9), Float.hashCode(1.5f),
            Float.MIN_VALUE);

        for (double base : new double[] {-1.5, 1.1, 10}) {
            row(Math.pow(base, -17), Math.pow(base, -5), Math.pow(base, 19), Math.pow(base, 23));
        }

        // Each line is a hash of 1,000 texts.
        Random random = new Random(17);
        for (int line = 0; line < 4; line++) {
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < 125; i++) {
                double scaled = Double.parseDouble(random.nextInt(1000) + "e" + random.nextInt(-30, 30));
                all.append(scaled).append((float) scaled).append(random.nextDouble()).append(random.nextFloat() * 100);
                all.append((double) (random.nextLong() >> i)).append(Float.intBitsToFloat(random.nextInt()));
                all.append(Double.longBitsToDouble(random.nextLong() << (i % 2) * 52)).append(random.nextInt() / 100.0);
            }
            row(all.length(), all.toString().hashCode());
        }
        row(Integer.parseInt("a12b", 1, 3, 10), Long.valueOf("-ff", 16), Short.valueOf("7", 8), Math.floorDiv(-7L, 2));
    }
}
