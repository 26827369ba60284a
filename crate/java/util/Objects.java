package java.util;

import java.util.function.*;

public final class Objects {
    private Objects() {}
    public static boolean equals(Object a, Object b) { return a == b || a != null && a.equals(b); }
    public static boolean deepEquals(Object a, Object b) { return Arrays.same(a, b); }
    public static int hashCode(Object o) { return o == null ? 0 : o.hashCode(); }
    public static int hash(Object... values) { return Arrays.hashCode(values); }
    public static String toString(Object o) { return String.valueOf(o); }
    public static String toString(Object o, String nullDefault) { return o == null ? nullDefault : o.toString(); }
    public static boolean isNull(Object o) { return o == null; }
    public static boolean nonNull(Object o) { return o != null; }
    public static <T> T requireNonNull(T o) { if (o == null) throw new NullPointerException(); return o; }
    public static <T> T requireNonNull(T o, String message) {
        if (o == null) throw new NullPointerException(message);
        return o;
    }
    public static <T> T requireNonNull(T o, Supplier<String> message) {
        if (o == null) throw new NullPointerException(message == null ? null : message.get());
        return o;
    }
    public static <T> T requireNonNullElse(T o, T other) { return o != null ? o : requireNonNull(other, "defaultObj"); }
    public static int checkIndex(int index, int length) { return (int) checkIndex((long) index, (long) length); }
    public static long checkIndex(long index, long length) {
        if (index >= 0 && index < length) return index;
        throw new IndexOutOfBoundsException("Index " + index + " out of bounds for length " + length);
    }
    public static <T> T requireNonNullElseGet(T value, Supplier<? extends T> other) {
        return value != null ? value : requireNonNull(other.get(), "supplier.get()");
    }
    static int checkFromIndexSize(int from, int size, int length) {
        if (from >= 0 && size >= 0 && size <= (long) length - from) return from;
        throw new IndexOutOfBoundsException(
            "Range [" + from + ", " + from + " + " + size + ") out of bounds for length " + length);
    }
}
