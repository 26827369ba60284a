// What editors and debuggers need of the library.
package steplog;

/** The interpreter calls these on a clone of the running program. */
public final class Debugger {
    /** Null once it has ended: the main thread then still waits for the others. */
    public static String threadName(Thread thread) { return thread.isAlive() ? thread.getName() : null; }
    public static String objectText(Object value) { return value.toString(); }
    public static String floatText(float value) { return Float.toString(value); }
    public static String doubleText(double value) { return Double.toString(value); }
}

/**
 * Marks an interface's method that Kafka has removed. A call of it is a compile error, whose correction is the value,
 * with $1 for the first argument.
 */
public @interface Removed { String value(); }

/** Marks an overload that is declared only so that a call selects no other. A call of it is a compile error. */
public @interface Unsupported {}
