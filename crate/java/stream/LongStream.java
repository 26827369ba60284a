// It wraps a stream of boxes.
package java.util.stream;

import java.util.*;
import java.util.function.*;

public final class LongStream {
    private final Stream<Long> s;

    LongStream(Stream<Long> boxes) { s = boxes; }
    public static LongStream of(long value) { return of(new long[] {value}); }
    public static LongStream of(long... values) { return Arrays.stream(values); }
    public static LongStream range(long from, long to) {
        return from < to ? rangeClosed(from, to - 1) : rangeClosed(1, 0);
    }
    public static LongStream rangeClosed(long from, long to) {
        LongStream range = iterate(from, e -> e >= from && e <= to, e -> e + 1);
        range.s.sized(() -> from > to ? 0 : to - from + 1).isSorted = true;
        return range;
    }
    public static LongStream generate(LongSupplier f) { return new LongStream(Stream.<Long>generate(f::getAsLong)); }
    public static LongStream iterate(long seed, LongUnaryOperator step) { return iterate(seed, e -> true, step); }
    public static LongStream iterate(long seed, LongPredicate continues, LongUnaryOperator step) {
        return new LongStream(Stream.<Long>iterate(seed, continues::test, step::applyAsLong));
    }
    public Stream<Long> boxed() { return s.skip(0); }
    public LongStream filter(LongPredicate p) { return new LongStream(s.filter(p::test)); }
    public LongStream map(LongUnaryOperator f) { return s.mapToLong(f::applyAsLong); }
    public <U> Stream<U> mapToObj(LongFunction<? extends U> f) { return s.map(f::apply); }
    public IntStream mapToInt(LongToIntFunction f) { return s.mapToInt(f::applyAsInt); }
    public DoubleStream mapToDouble(LongToDoubleFunction f) { return s.mapToDouble(f::applyAsDouble); }
    public LongStream distinct() { return new LongStream(s.distinct()); }
    public LongStream sorted() { return new LongStream(s.sorted()); }
    public LongStream limit(long count) { return new LongStream(s.limit(count)); }
    public LongStream skip(long count) { return new LongStream(s.skip(count)); }
    public long reduce(long identity, LongBinaryOperator f) { return s.reduce(identity, f::applyAsLong); }
    public boolean anyMatch(LongPredicate p) { return s.anyMatch(p::test); }
    public boolean allMatch(LongPredicate p) { return s.allMatch(p::test); }
    public boolean noneMatch(LongPredicate p) { return s.noneMatch(p::test); }
    public OptionalLong findFirst() { return new OptionalLong(s.findFirst().value); }
    public OptionalLong reduce(LongBinaryOperator f) { return new OptionalLong(s.reduce(f::applyAsLong).value); }
    public OptionalLong min() { return reduce(Math::min); }
    public OptionalLong max() { return reduce(Math::max); }
    public long sum() { return reduce(0, (a, b) -> a + b); }
    public OptionalDouble average() { return new OptionalDouble(s.collect(Collectors.<Long>mean(e -> e, null))); }
    public long[] toArray() {
        List<Long> all = s.gather();
        long[] array = new long[all.size()];
        for (int i = 0; i < array.length; i++) array[i] = all.get(i);
        return array;
    }
    public void forEach(LongConsumer action) { s.forEach(action::accept); }
    public long count() { return s.count(); }
    public LongSummaryStatistics summaryStatistics() { return s.collect(Collectors.summarizingLong(e -> e)); }
}
