// A supertype by which dates are compared.
package java.time.chrono;

public interface ChronoZonedDateTime<D> extends Comparable<ChronoZonedDateTime<?>> {
    int compareTo(ChronoZonedDateTime<?> other);
}
