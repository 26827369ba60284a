package java.util;

import java.util.function.*;

/** What a view does around each call: refuse changes, or hold a lock. */
final class Guard {
    static final Guard UNMODIFIABLE = new Guard(), IMMUTABLE = new Guard();
    Object lock;

    /** Without a guard, the view is synchronized on itself. */
    static Guard of(Guard guard, Object view) {
        if (guard == null) { guard = new Guard(); guard.lock = view; }
        return guard;
    }
    <R> R read(Supplier<R> call) { if (lock == null) return call.get(); synchronized (lock) { return call.get(); } }
    <R> R write(Supplier<R> call) { if (lock == null) throw new UnsupportedOperationException(); return read(call); }
    void visit(Runnable call) { read(() -> { call.run(); return null; }); }
    void change(Runnable call) { write(() -> { call.run(); return null; }); }
    Object key(Object o) { return this == IMMUTABLE ? Objects.requireNonNull(o) : o; }
}
