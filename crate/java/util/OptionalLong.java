package java.util;

import java.util.function.*;

public final class OptionalLong extends Maybe<Long> {
    OptionalLong(Long value) { super(value); }
    public static OptionalLong empty() { return new OptionalLong(null); }
    public static OptionalLong of(long value) { return new OptionalLong(value); }
    public long getAsLong() { return require(); }
    public long orElse(long other) { return value != null ? value : other; }
    public long orElseThrow() { return require(); }
    public <X extends Throwable> long orElseThrow(Supplier<? extends X> e) throws X { return require(e); }
    public void ifPresent(LongConsumer action) { if (value != null) action.accept(value); }
}
