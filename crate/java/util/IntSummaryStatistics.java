package java.util;

import java.util.function.IntConsumer;

public class IntSummaryStatistics extends Summary implements IntConsumer {
    public IntSummaryStatistics() { min = Integer.MAX_VALUE; max = Integer.MIN_VALUE; }
    public void accept(int value) { add(value); }
    public final int getMin() { return (int) min; }
    public final int getMax() { return (int) max; }
}
