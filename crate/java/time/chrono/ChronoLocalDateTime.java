// A supertype by which dates are compared.
package java.time.chrono;

public interface ChronoLocalDateTime<D> extends Comparable<ChronoLocalDateTime<?>> {
    int compareTo(ChronoLocalDateTime<?> other);
    default boolean isBefore(ChronoLocalDateTime<?> other) { return compareTo(other) < 0; }
    default boolean isAfter(ChronoLocalDateTime<?> other) { return compareTo(other) > 0; }
}
