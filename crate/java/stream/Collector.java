package java.util.stream;

import java.util.function.*;

public final class Collector<T, A, R> {
    final Supplier<A> supplier;
    final BiConsumer<A, T> adder;
    final Function<A, R> finisher;

    Collector(Supplier<A> s, BiConsumer<A, T> a, Function<A, R> f) { supplier = s; adder = a; finisher = f; }
    static <T, A> Collector<T, A, A> into(Supplier<A> s, BiConsumer<A, T> a) { return new Collector<>(s, a, r -> r); }
    static <T, U, R> Collector<T, ?, R> folding(U start, BiFunction<U, ? super T, U> f, Function<U, R> finisher) {
        return new Collector<T, Object[], R>(
            () -> new Object[] {start}, (r, e) -> r[0] = f.apply((U) r[0], e), r -> finisher.apply((U) r[0]));
    }
}
