package java.util;

import java.util.function.*;
import java.util.stream.*;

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
