package java.util.concurrent.atomic;

import java.util.function.*;

public class AtomicLong extends Counter {
    public AtomicLong() {}
    public AtomicLong(long value) { this.value = value; }
    public final long get() { return value; }
    public final void set(long value) { this.value = value; }
    public final long getAndSet(long next) { long old = value; value = next; return old; }
    public final boolean compareAndSet(long old, long next) {
        if (value != old) return false;
        value = next;
        return true;
    }
    public final long incrementAndGet() { return ++value; }
    public final long decrementAndGet() { return --value; }
    public final long getAndIncrement() { return value++; }
    public final long getAndDecrement() { return value--; }
    public final long addAndGet(long delta) { return value += delta; }
    public final long getAndAdd(long delta) { return getAndSet(value + delta); }
    public final long getAndUpdate(LongUnaryOperator f) { return update(f, true); }
    public final long updateAndGet(LongUnaryOperator f) { return update(f, false); }
    public final long accumulateAndGet(long x, LongBinaryOperator f) { return updateAndGet(v -> f.applyAsLong(v, x)); }
    private long update(LongUnaryOperator f, boolean getsOld) {
        for (long old, next; ; ) if (compareAndSet(old = value, next = f.applyAsLong(old))) return getsOld ? old : next;
    }
}
