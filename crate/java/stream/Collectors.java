// Streams are sequential, so no collector needs a combiner.
package java.util.stream;

import java.util.*;
import java.util.function.*;

public final class Collectors {
    private Collectors() {}
    public static <T, C extends Collection<T>> Collector<T, ?, C> toCollection(Supplier<C> factory) {
        return Collector.<T, C>into(factory, (c, e) -> c.add(e));
    }
    public static <T> Collector<T, ?, List<T>> toList() { return Collectors.<T, List<T>>toCollection(ArrayList::new); }
    public static <T> Collector<T, ?, Set<T>> toSet() { return Collectors.<T, Set<T>>toCollection(HashSet::new); }
    public static <T> Collector<T, ?, List<T>> toUnmodifiableList() {
        return collectingAndThen(toList(), List::copyOf);
    }
    public static Collector<CharSequence, ?, String> joining() { return joining(""); }
    public static Collector<CharSequence, ?, String> joining(CharSequence between) { return joining(between, "", ""); }
    public static Collector<CharSequence, ?, String> joining(CharSequence between, CharSequence a, CharSequence z) {
        return new Collector<CharSequence, StringJoiner, String>(
            () -> new StringJoiner(between, a, z), StringJoiner::add, StringJoiner::toString);
    }
    public static <T, U, A, R> Collector<T, ?, R> mapping(
            Function<? super T, ? extends U> f, Collector<? super U, A, R> next) {
        return new Collector<T, A, R>(next.supplier, (r, e) -> next.adder.accept(r, f.apply(e)), next.finisher);
    }
    public static <T, A, R, RR> Collector<T, A, RR> collectingAndThen(Collector<T, A, R> c, Function<R, RR> f) {
        return new Collector<T, A, RR>(c.supplier, c.adder, r -> f.apply(c.finisher.apply(r)));
    }
    public static <T> Collector<T, ?, Long> counting() { return summingLong(e -> 1); }
    public static <T> Collector<T, ?, Integer> summingInt(ToIntFunction<? super T> f) {
        return new Collector<T, int[], Integer>(() -> new int[1], (r, e) -> r[0] += f.applyAsInt(e), r -> r[0]);
    }
    public static <T> Collector<T, ?, Long> summingLong(ToLongFunction<? super T> f) {
        return new Collector<T, long[], Long>(() -> new long[1], (r, e) -> r[0] += f.applyAsLong(e), r -> r[0]);
    }
    public static <T> Collector<T, ?, Double> summingDouble(ToDoubleFunction<? super T> f) {
        return DoubleSum.<T>of(f, DoubleSum::total);
    }
    public static <T> Collector<T, ?, Double> averagingInt(ToIntFunction<? super T> f) {
        return mean(f::applyAsInt, 0.0);
    }
    public static <T> Collector<T, ?, Double> averagingLong(ToLongFunction<? super T> f) { return mean(f, 0.0); }
    public static <T> Collector<T, ?, Double> averagingDouble(ToDoubleFunction<? super T> f) {
        return DoubleSum.mean(f, 0.0);
    }
    static <T> Collector<T, ?, Double> mean(ToLongFunction<? super T> f, Double ifEmpty) {
        return new Collector<T, long[], Double>(() -> new long[2], (r, e) -> { r[0] += f.applyAsLong(e); r[1]++; },
            r -> r[1] == 0 ? ifEmpty : Double.valueOf((double) r[0] / r[1]));
    }
    public static <T> Collector<T, ?, Optional<T>> reducing(BinaryOperator<T> f) {
        Object none = new Object();
        return Collector.<T, Object, Optional<T>>folding(
            none, (r, e) -> r == none ? e : f.apply((T) r, e), r -> r == none ? Optional.empty() : Optional.of((T) r));
    }
    public static <T, K> Collector<T, ?, Map<K, List<T>>> groupingBy(Function<? super T, ? extends K> key) {
        return groupingBy(key, Collectors.<T>toList());
    }
    public static <T, K, A, D> Collector<T, ?, Map<K, D>> groupingBy(
            Function<? super T, ? extends K> key, Collector<? super T, A, D> next) {
        return Collectors.<T, K, D, A, Map<K, D>>groupingBy(key, HashMap::new, next);
    }
    public static <T, K, D, A, M extends Map<K, D>> Collector<T, ?, M> groupingBy(
            Function<? super T, ? extends K> key, Supplier<M> factory, Collector<? super T, A, D> next) {
        return new Collector<T, M, M>(factory, (map, e) -> {
            K group = Objects.requireNonNull(key.apply(e), "element cannot be mapped to a null key");
            next.adder.accept((A) map.computeIfAbsent(group, k -> (D) next.supplier.get()), e);
        }, map -> { map.replaceAll((k, partial) -> next.finisher.apply((A) partial)); return map; });
    }
    public static <T> Collector<T, ?, Map<Boolean, List<T>>> partitioningBy(Predicate<? super T> p) {
        return partitioningBy(p, Collectors.<T>toList());
    }
    public static <T, D, A> Collector<T, ?, Map<Boolean, D>> partitioningBy(
            Predicate<? super T> p, Collector<? super T, A, D> next) {
        Supplier<Map<Boolean, D>> both =
            () -> new TreeMap<>(Map.of(false, (D) next.supplier.get(), true, (D) next.supplier.get()));
        return collectingAndThen(Collectors.<T, Boolean, D, A, Map<Boolean, D>>groupingBy(p::test, both, next),
            map -> Collections.unmodifiableMap(map));
    }
    public static <T, K, U> Collector<T, ?, Map<K, U>> toMap(
            Function<? super T, ? extends K> key, Function<? super T, ? extends U> value) {
        return Collector.<T, Map<K, U>>into(HashMap::new, (map, e) -> {
            K k = key.apply(e);
            U v = Objects.requireNonNull(value.apply(e)), old = map.putIfAbsent(k, v);
            if (old == null) return;
            throw new IllegalStateException(
                "Duplicate key " + k + " (attempted merging values " + old + " and " + v + ")");
        });
    }
    public static <T, K, U> Collector<T, ?, Map<K, U>> toMap(
            Function<? super T, ? extends K> key, Function<? super T, ? extends U> value, BinaryOperator<U> merge) {
        return Collectors.<T, K, U, Map<K, U>>toMap(key, value, merge, HashMap::new);
    }
    public static <T, K, U, M extends Map<K, U>> Collector<T, ?, M> toMap(Function<? super T, ? extends K> key,
            Function<? super T, ? extends U> value, BinaryOperator<U> merge, Supplier<M> factory) {
        return Collector.<T, M>into(factory, (map, e) -> map.merge(key.apply(e), value.apply(e), merge));
    }
    public static <T> Collector<T, ?, IntSummaryStatistics> summarizingInt(ToIntFunction<? super T> f) {
        return Collector.<T, IntSummaryStatistics>into(IntSummaryStatistics::new, (r, e) -> r.add(f.applyAsInt(e)));
    }
    public static <T> Collector<T, ?, LongSummaryStatistics> summarizingLong(ToLongFunction<? super T> f) {
        return Collector.<T, LongSummaryStatistics>into(LongSummaryStatistics::new, (r, e) -> r.add(f.applyAsLong(e)));
    }
    public static <T> Collector<T, ?, T> reducing(T identity, BinaryOperator<T> f) {
        return Collector.<T, T, T>folding(identity, f, r -> r);
    }
    public static <T> Collector<T, ?, Optional<T>> maxBy(Comparator<? super T> c) {
        return Collectors.<T>reducing(BinaryOperator.<T>maxBy(c));
    }
    public static <T> Collector<T, ?, Optional<T>> minBy(Comparator<? super T> c) {
        return Collectors.<T>reducing(BinaryOperator.<T>minBy(c));
    }
    public static <T> Collector<T, ?, Set<T>> toUnmodifiableSet() { return collectingAndThen(toSet(), Set::copyOf); }
}
