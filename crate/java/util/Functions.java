// The functional interfaces of java.util.function.
package java.util.function;

import java.util.*;

public interface Supplier<T> { T get(); }
public interface BooleanSupplier { boolean getAsBoolean(); }

public interface Function<T, R> {
    R apply(T t);
    default <V> Function<V, R> compose(Function<? super V, ? extends T> before) { return v -> apply(before.apply(v)); }
    default <V> Function<T, V> andThen(Function<? super R, ? extends V> after) { return t -> after.apply(apply(t)); }
    static <T> Function<T, T> identity() { return t -> t; }
}

public interface BiFunction<T, U, R> {
    R apply(T t, U u);
    default <V> BiFunction<T, U, V> andThen(Function<? super R, ? extends V> after) {
        return (t, u) -> after.apply(apply(t, u));
    }
}

public interface UnaryOperator<T> extends Function<T, T> {
    static <T> UnaryOperator<T> identity() { return t -> t; }
}

public interface BinaryOperator<T> extends BiFunction<T, T, T> {
    static <T> BinaryOperator<T> minBy(Comparator<? super T> c) { return (a, b) -> c.compare(a, b) <= 0 ? a : b; }
    static <T> BinaryOperator<T> maxBy(Comparator<? super T> c) { return (a, b) -> c.compare(a, b) >= 0 ? a : b; }
}

public interface Consumer<T> {
    void accept(T t);
    default Consumer<T> andThen(Consumer<? super T> after) { return t -> { accept(t); after.accept(t); }; }
}

public interface BiConsumer<T, U> {
    void accept(T t, U u);
    default BiConsumer<T, U> andThen(BiConsumer<? super T, ? super U> after) {
        return (t, u) -> { accept(t, u); after.accept(t, u); };
    }
}

public interface Predicate<T> {
    boolean test(T t);
    default Predicate<T> and(Predicate<? super T> other) { return t -> test(t) && other.test(t); }
    default Predicate<T> or(Predicate<? super T> other) { return t -> test(t) || other.test(t); }
    default Predicate<T> negate() { return t -> !test(t); }
    static <T> Predicate<T> not(Predicate<? super T> target) { return t -> !target.test(t); }
}

public interface BiPredicate<T, U> {
    boolean test(T t, U u);
}

public interface IntSupplier { int getAsInt(); }
public interface IntConsumer { void accept(int value); }
public interface IntPredicate { boolean test(int value); }
public interface IntFunction<R> { R apply(int value); }
public interface IntUnaryOperator { int applyAsInt(int operand); }
public interface IntBinaryOperator { int applyAsInt(int left, int right); }
public interface ToIntFunction<T> { int applyAsInt(T value); }
public interface IntToLongFunction { long applyAsLong(int value); }
public interface IntToDoubleFunction { double applyAsDouble(int value); }

public interface LongSupplier { long getAsLong(); }
public interface LongConsumer { void accept(long value); }
public interface LongPredicate { boolean test(long value); }
public interface LongFunction<R> { R apply(long value); }
public interface LongUnaryOperator { long applyAsLong(long operand); }
public interface LongBinaryOperator { long applyAsLong(long left, long right); }
public interface ToLongFunction<T> { long applyAsLong(T value); }
public interface LongToIntFunction { int applyAsInt(long value); }
public interface LongToDoubleFunction { double applyAsDouble(long value); }

public interface DoubleConsumer { void accept(double value); }
public interface DoublePredicate { boolean test(double value); }
public interface DoubleFunction<R> { R apply(double value); }
public interface DoubleUnaryOperator { double applyAsDouble(double operand); }
public interface ToDoubleFunction<T> { double applyAsDouble(T value); }
