// Threads do not switch in library code, so only the methods that call a function must retry.
package java.util.concurrent.atomic;

import java.util.function.*;

public class AtomicReference<V> {
    private V value;

    public AtomicReference() {}
    public AtomicReference(V value) { this.value = value; }
    public final V get() { return value; }
    public final void set(V value) { this.value = value; }
    public final V getAndSet(V next) { V old = value; value = next; return old; }
    public final boolean compareAndSet(V old, V next) { if (value != old) return false; value = next; return true; }
    public String toString() { return String.valueOf(value); }
    public final V getAndUpdate(UnaryOperator<V> f) { return update(f, true); }
    public final V updateAndGet(UnaryOperator<V> f) { return update(f, false); }
    public final V accumulateAndGet(V x, BinaryOperator<V> f) { return updateAndGet(v -> f.apply(v, x)); }
    private V update(UnaryOperator<V> f, boolean getsOld) {
        for (V old, next; ; ) if (compareAndSet(old = value, next = f.apply(old))) return getsOld ? old : next;
    }
}
