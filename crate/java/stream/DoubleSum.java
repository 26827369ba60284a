package java.util.stream;

import java.util.function.*;

/** Kahan's compensated sum, which Java uses too. */
final class DoubleSum {
    private double sum, error, plainSum, count;

    static <T> Collector<T, ?, Double> of(ToDoubleFunction<? super T> f, Function<DoubleSum, Double> finisher) {
        return new Collector<T, DoubleSum, Double>(DoubleSum::new, (r, e) -> r.add(f.applyAsDouble(e)), finisher);
    }
    static <T> Collector<T, ?, Double> mean(ToDoubleFunction<? super T> f, Double ifEmpty) {
        return DoubleSum.<T>of(f, r -> r.count == 0 ? ifEmpty : Double.valueOf(r.total() / r.count));
    }
    double total() { return Double.isNaN(sum - error) && Double.isInfinite(plainSum) ? plainSum : sum - error; }
    private void add(double value) {
        double corrected = value - error, before = sum;
        sum += corrected;
        error = sum - before - corrected;
        plainSum += value;
        count++;
    }
}
