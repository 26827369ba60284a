package java.util;

import java.util.function.*;

public class LongSummaryStatistics extends Summary implements LongConsumer, IntConsumer {
    public LongSummaryStatistics() { min = Long.MAX_VALUE; max = Long.MIN_VALUE; }
    public void accept(int value) { add(value); }
    public void accept(long value) { add(value); }
    public final long getMin() { return min; }
    public final long getMax() { return max; }
}
