// It wraps a stream of boxes.
package java.util.stream;

import java.util.*;
import java.util.function.*;

public final class DoubleStream {
    private final Stream<Double> s;

    DoubleStream(Stream<Double> boxes) { s = boxes; }
    public static DoubleStream of(double value) { return of(new double[] {value}); }
    public static DoubleStream of(double... values) { return Arrays.stream(values); }
    public Stream<Double> boxed() { return s.skip(0); }
    public DoubleStream filter(DoublePredicate p) { return new DoubleStream(s.filter(p::test)); }
    public DoubleStream map(DoubleUnaryOperator f) { return s.mapToDouble(f::applyAsDouble); }
    public <U> Stream<U> mapToObj(DoubleFunction<? extends U> f) { return s.map(f::apply); }
    public OptionalDouble min() { return new OptionalDouble(s.reduce((a, b) -> Math.min(a, b)).value); }
    public OptionalDouble max() { return new OptionalDouble(s.reduce((a, b) -> Math.max(a, b)).value); }
    public double sum() { return s.collect(Collectors.<Double>summingDouble(e -> e)); }
    public OptionalDouble average() { return new OptionalDouble(s.collect(DoubleSum.<Double>mean(e -> e, null))); }
    public void forEach(DoubleConsumer action) { s.forEach(action::accept); }
    public long count() { return s.count(); }
}
