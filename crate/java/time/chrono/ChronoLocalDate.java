// A supertype by which dates are compared.
package java.time.chrono;

public interface ChronoLocalDate extends Comparable<ChronoLocalDate> { int compareTo(ChronoLocalDate other); }
