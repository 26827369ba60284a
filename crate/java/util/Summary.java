package java.util;

abstract class Summary {
    long count, sum, min, max;
    void add(long value) { count++; sum += value; min = Math.min(min, value); max = Math.max(max, value); }
    public final long getCount() { return count; }
    public final long getSum() { return sum; }
    public final double getAverage() { return count == 0 ? 0 : (double) sum / count; }
    public String toString() {
        return getClass().getSimpleName()
            + String.format("{count=%d, sum=%d, min=%d, average=%f, max=%d}", count, sum, min, getAverage(), max);
    }
}
