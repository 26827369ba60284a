// Threads do not switch in library code, so only the methods that call a function must retry.
package java.util.concurrent.atomic;

abstract class Counter extends Number {
    long value;

    public int intValue() { return (int) value; }
    public long longValue() { return value; }
    public float floatValue() { return value; }
    public double doubleValue() { return value; }
    public String toString() { return String.valueOf(value); }
}
