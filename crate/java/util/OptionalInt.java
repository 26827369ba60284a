package java.util;

import java.util.function.*;

public final class OptionalInt extends Maybe<Integer> {
    OptionalInt(Integer value) { super(value); }
    public static OptionalInt empty() { return new OptionalInt(null); }
    public static OptionalInt of(int value) { return new OptionalInt(value); }
    public int getAsInt() { return require(); }
    public int orElse(int other) { return value != null ? value : other; }
    public int orElseThrow() { return require(); }
    public <X extends Throwable> int orElseThrow(Supplier<? extends X> e) throws X { return require(e); }
    public void ifPresent(IntConsumer action) { if (value != null) action.accept(value); }
}
