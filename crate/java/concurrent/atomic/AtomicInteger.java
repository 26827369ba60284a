package java.util.concurrent.atomic;

import java.util.function.*;

public class AtomicInteger extends Number {
    private int value;

    public AtomicInteger() {}
    public AtomicInteger(int value) { this.value = value; }
    public final int get() { return value; }
    public final void set(int value) { this.value = value; }
    public final int getAndSet(int next) { int old = value; value = next; return old; }
    public final boolean compareAndSet(int old, int next) { if (value != old) return false; value = next; return true; }
    public String toString() { return String.valueOf(value); }
    public int intValue() { return value; }
    public long longValue() { return value; }
    public float floatValue() { return value; }
    public double doubleValue() { return value; }
    public final int incrementAndGet() { return ++value; }
    public final int decrementAndGet() { return --value; }
    public final int getAndIncrement() { return value++; }
    public final int getAndDecrement() { return value--; }
    public final int addAndGet(int delta) { return value += delta; }
    public final int getAndAdd(int delta) { return getAndSet(value + delta); }
    public final int getAndUpdate(IntUnaryOperator f) { return update(f, true); }
    public final int updateAndGet(IntUnaryOperator f) { return update(f, false); }
    public final int accumulateAndGet(int x, IntBinaryOperator f) { return updateAndGet(v -> f.applyAsInt(v, x)); }
    private int update(IntUnaryOperator f, boolean getsOld) {
        for (int old, next; ; ) if (compareAndSet(old = value, next = f.applyAsInt(old))) return getsOld ? old : next;
    }
}
