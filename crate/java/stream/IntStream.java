// It wraps a stream of boxes.
package java.util.stream;

import java.util.*;
import java.util.function.*;

public final class IntStream {
    private final Stream<Integer> s;

    IntStream(Stream<Integer> boxes) { s = boxes; }
    public static IntStream of(int value) { return of(new int[] {value}); }
    public static IntStream of(int... values) { return Arrays.stream(values); }
    public static IntStream range(int from, int to) { return narrow(LongStream.range(from, to)); }
    public static IntStream rangeClosed(int from, int to) { return narrow(LongStream.range(from, to + 1L)); }
    private static IntStream narrow(LongStream range) {
        IntStream r = range.mapToInt(e -> (int) e);
        r.s.isSorted = true;
        return r;
    }
    public static IntStream generate(IntSupplier f) { return new IntStream(Stream.<Integer>generate(f::getAsInt)); }
    public static IntStream iterate(int seed, IntUnaryOperator step) { return iterate(seed, e -> true, step); }
    public static IntStream iterate(int seed, IntPredicate continues, IntUnaryOperator step) {
        return new IntStream(Stream.<Integer>iterate(seed, continues::test, step::applyAsInt));
    }
    public Stream<Integer> boxed() { return s.skip(0); }
    public IntStream filter(IntPredicate p) { return new IntStream(s.filter(p::test)); }
    public IntStream map(IntUnaryOperator f) { return s.mapToInt(f::applyAsInt); }
    public <U> Stream<U> mapToObj(IntFunction<? extends U> f) { return s.map(f::apply); }
    public LongStream mapToLong(IntToLongFunction f) { return s.mapToLong(f::applyAsLong); }
    public DoubleStream mapToDouble(IntToDoubleFunction f) { return s.mapToDouble(f::applyAsDouble); }
    public IntStream distinct() { return new IntStream(s.distinct()); }
    public IntStream sorted() { return new IntStream(s.sorted()); }
    public IntStream limit(long count) { return new IntStream(s.limit(count)); }
    public IntStream skip(long count) { return new IntStream(s.skip(count)); }
    public int reduce(int identity, IntBinaryOperator f) { return s.reduce(identity, f::applyAsInt); }
    public boolean anyMatch(IntPredicate p) { return s.anyMatch(p::test); }
    public boolean allMatch(IntPredicate p) { return s.allMatch(p::test); }
    public boolean noneMatch(IntPredicate p) { return s.noneMatch(p::test); }
    public OptionalInt findFirst() { return new OptionalInt(s.findFirst().value); }
    public OptionalInt reduce(IntBinaryOperator f) { return new OptionalInt(s.reduce(f::applyAsInt).value); }
    public OptionalInt min() { return reduce(Math::min); }
    public OptionalInt max() { return reduce(Math::max); }
    public int sum() { return reduce(0, (a, b) -> a + b); }
    public OptionalDouble average() { return new OptionalDouble(s.collect(Collectors.<Integer>mean(e -> e, null))); }
    public int[] toArray() {
        List<Integer> all = s.gather();
        int[] array = new int[all.size()];
        for (int i = 0; i < array.length; i++) array[i] = all.get(i);
        return array;
    }
    public void forEach(IntConsumer action) { s.forEach(action::accept); }
    public long count() { return s.count(); }
    public IntSummaryStatistics summaryStatistics() { return s.collect(Collectors.summarizingInt(e -> e)); }
}
