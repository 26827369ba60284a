package java.util;

import java.util.function.*;

public final class OptionalDouble extends Maybe<Double> {
    OptionalDouble(Double value) { super(value); }
    public static OptionalDouble empty() { return new OptionalDouble(null); }
    public static OptionalDouble of(double value) { return new OptionalDouble(value); }
    public double getAsDouble() { return require(); }
    public double orElse(double other) { return value != null ? value : other; }
    public double orElseThrow() { return require(); }
    public <X extends Throwable> double orElseThrow(Supplier<? extends X> e) throws X { return require(e); }
    public void ifPresent(DoubleConsumer action) { if (value != null) action.accept(value); }
}
