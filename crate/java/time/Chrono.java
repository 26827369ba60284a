// The supertypes by which dates are compared.
package java.time.chrono;

public interface ChronoLocalDate extends Comparable<ChronoLocalDate> { int compareTo(ChronoLocalDate other); }

public interface ChronoLocalDateTime<D> extends Comparable<ChronoLocalDateTime<?>> {
    int compareTo(ChronoLocalDateTime<?> other);
    default boolean isBefore(ChronoLocalDateTime<?> other) { return compareTo(other) < 0; }
    default boolean isAfter(ChronoLocalDateTime<?> other) { return compareTo(other) > 0; }
}

public interface ChronoZonedDateTime<D> extends Comparable<ChronoZonedDateTime<?>> {
    int compareTo(ChronoZonedDateTime<?> other);
}
