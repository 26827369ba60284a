package java.util.concurrent.atomic;

public class LongAdder extends Counter {
    public void add(long delta) { value += delta; }
    public void increment() { value++; }
    public void decrement() { value--; }
    public long sum() { return value; }
    public void reset() { value = 0; }
    public long sumThenReset() { long sum = value; value = 0; return sum; }
}
