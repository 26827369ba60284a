// Optional and its forms for primitive types.
package java.util;

import java.util.function.*;
import java.util.stream.*;

abstract class Maybe<T> {
    final T value;

    Maybe(T value) { this.value = value; }
    public boolean isPresent() { return value != null; }
    public boolean isEmpty() { return value == null; }
    public boolean equals(Object o) {
        return o instanceof Maybe<?> other && getClass() == o.getClass() && Objects.equals(value, other.value);
    }
    public int hashCode() { return Objects.hashCode(value); }
    public String toString() { return getClass().getSimpleName() + (value == null ? ".empty" : "[" + value + "]"); }
    T require() { if (value == null) throw new NoSuchElementException("No value present"); return value; }
    <X extends Throwable> T require(Supplier<? extends X> e) throws X {
        if (value == null) throw e.get();
        return value;
    }
}

public final class Optional<T> extends Maybe<T> {
    private static final Optional<Object> EMPTY = new Optional<Object>(null);

    private Optional(T value) { super(value); }
    public static <T> Optional<T> empty() { return (Optional<T>) EMPTY; }
    public static <T> Optional<T> of(T value) { return new Optional<T>(Objects.requireNonNull(value)); }
    public static <T> Optional<T> ofNullable(T value) { return value == null ? empty() : new Optional<T>(value); }
    public T get() { return require(); }
    public T orElse(T other) { return value != null ? value : other; }
    public T orElseGet(Supplier<? extends T> other) { return value != null ? value : other.get(); }
    public T orElseThrow() { return require(); }
    public <X extends Throwable> T orElseThrow(Supplier<? extends X> e) throws X { return require(e); }
    public void ifPresent(Consumer<? super T> action) { if (value != null) action.accept(value); }
    public void ifPresentOrElse(Consumer<? super T> f, Runnable or) { if (isEmpty()) or.run(); else f.accept(value); }
    public Optional<T> filter(Predicate<? super T> p) { return value == null || p.test(value) ? this : empty(); }
    public <U> Optional<U> map(Function<? super T, ? extends U> f) {
        return Optional.<U>ofNullable(value == null ? null : f.apply(value));
    }
    public <U> Optional<U> flatMap(Function<? super T, ? extends Optional<? extends U>> f) {
        return value == null ? empty() : (Optional<U>) Objects.requireNonNull(f.apply(value));
    }
    public Optional<T> or(Supplier<? extends Optional<? extends T>> other) {
        return value != null ? this : (Optional<T>) Objects.requireNonNull(other.get());
    }
    public Stream<T> stream() { return Stream.ofNullable(value); }
}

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
