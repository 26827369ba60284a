package org.junit;

import java.util.*;
import org.junit.function.ThrowingRunnable;
import org.junit.internal.ArrayComparisonFailure;
import steplog.Vm;

/** JUnit 4.13. `a` is the expected value, and `b` the actual one. */
public class Assert {
    protected Assert() {}
    public static void fail() { fail(null); }
    public static void fail(String text) { throw new AssertionError(text, null); }
    public static void assertTrue(boolean b) { assertTrue((String) null, b); }
    public static void assertTrue(String text, boolean b) { if (!b) fail(text); }
    public static void assertFalse(boolean b) { assertFalse((String) null, b); }
    public static void assertFalse(String text, boolean b) { if (b) fail(text); }
    public static void assertNotNull(Object b) { assertNotNull((String) null, b); }
    public static void assertNotNull(String text, Object b) { if (b == null) fail(text); }
    public static void assertNull(Object b) { assertNull((String) null, b); }
    public static void assertNull(String text, Object b) {
        if (b != null) fail(prefix(text, " ") + "expected null, but was:<" + b + ">");
    }
    public static void assertSame(Object a, Object b) { assertSame((String) null, a, b); }
    public static void assertSame(String text, Object a, Object b) {
        if (a != b) fail(prefix(text, " ") + "expected same:<" + a + "> was not:<" + b + ">");
    }
    public static void assertNotSame(Object a, Object b) { assertNotSame((String) null, a, b); }
    public static void assertNotSame(String text, Object a, Object b) {
        if (a == b) fail(prefix(text, " ") + "expected not same");
    }
    public static void assertEquals(Object a, Object b) { assertEquals((String) null, a, b); }
    public static void assertEquals(String text, Object a, Object b) {
        if (Objects.equals(a, b)) return;
        if (a instanceof String x && b instanceof String y) throw new ComparisonFailure(text, x, y);
        fail(format(text, a, b));
    }
    public static void assertEquals(long a, long b) { assertEquals((String) null, a, b); }
    public static void assertEquals(String text, long a, long b) { if (a != b) fail(format(text, a, b)); }
    public static void assertEquals(double a, double b) { assertEquals((String) null, a, b); }
    public static void assertEquals(String text, double a, double b) {
        fail("Use assertEquals(expected, actual, delta) to compare floating-point numbers");
    }
    public static void assertEquals(float a, float b, float delta) { assertEquals((String) null, a, b, delta); }
    public static void assertEquals(String text, float a, float b, float delta) {
        if (!(Math.abs(a - b) <= delta)) assertEquals(text, (Object) a, (Object) b);
    }
    public static void assertEquals(double a, double b, double delta) { assertEquals((String) null, a, b, delta); }
    public static void assertEquals(String text, double a, double b, double delta) {
        if (!(Math.abs(a - b) <= delta)) assertEquals(text, (Object) a, (Object) b);
    }
    public static void assertEquals(Object[] a, Object[] b) { assertEquals((String) null, a, b); }
    public static void assertEquals(String text, Object[] a, Object[] b) { assertArrayEquals(text, a, b); }
    public static void assertNotEquals(Object a, Object b) { assertNotEquals((String) null, a, b); }
    public static void assertNotEquals(String text, Object a, Object b) {
        if (Objects.equals(a, b)) fail((text == null ? "Values should be different" : text) + ". Actual: " + b);
    }
    public static void assertNotEquals(long a, long b) { assertNotEquals((String) null, a, b); }
    public static void assertNotEquals(String text, long a, long b) { assertNotEquals(text, (Object) a, (Object) b); }
    public static void assertArrayEquals(byte[] a, byte[] b) { assertArrayEquals((String) null, a, b); }
    public static void assertArrayEquals(String text, byte[] a, byte[] b) { arrays(prefix(text, ": "), a, b); }
    public static void assertArrayEquals(int[] a, int[] b) { assertArrayEquals((String) null, a, b); }
    public static void assertArrayEquals(String text, int[] a, int[] b) { arrays(prefix(text, ": "), a, b); }
    public static void assertArrayEquals(long[] a, long[] b) { assertArrayEquals((String) null, a, b); }
    public static void assertArrayEquals(String text, long[] a, long[] b) { arrays(prefix(text, ": "), a, b); }
    public static void assertArrayEquals(Object[] a, Object[] b) { assertArrayEquals((String) null, a, b); }
    public static void assertArrayEquals(String text, Object[] a, Object[] b) { arrays(prefix(text, ": "), a, b); }
    public static <T extends Throwable> T assertThrows(Class<T> type, ThrowingRunnable code) {
        return assertThrows(null, type, code);
    }
    public static <T extends Throwable> T assertThrows(String text, Class<T> type, ThrowingRunnable code) {
        try {
            code.run();
        } catch (Throwable e) {
            if (type.isInstance(e)) return (T) e;
            String found = format("unexpected exception type thrown;", name(type), name(e.getClass()));
            throw new AssertionError(prefix(text, ": ") + found, e);
        }
        throw new AssertionError(
            prefix(text, ": ") + "expected " + name(type) + " to be thrown, but nothing was thrown");
    }

    private static void arrays(String head, Object a, Object b) {
        if (Arrays.same(a, b)) return;
        if (a == null || b == null) fail(head + (a == null ? "expected" : "actual") + " array was null");
        int m = Arrays.length(a), n = Arrays.length(b), i = firstDifference(a, b);
        if (m != n) head += "array lengths differed, expected.length=" + m + " actual.length=" + n + "; ";
        try {
            assertEquals(element(a, i), element(b, i));
        } catch (AssertionError e) {
            throw new ArrayComparisonFailure(
                head + "arrays first differed at element [" + i + "]; " + e.getMessage(), e);
        }
    }
    private static Object element(Object array, int i) {
        return i < Arrays.length(array) ? Arrays.at(array, i) : new StringBuilder("end of array");
    }
    static int firstDifference(Object a, Object b) {
        int i = 0;
        while (Arrays.same(element(a, i), element(b, i))) i++;
        if (Arrays.isArray(element(a, i))) Vm.unsupported("assertArrayEquals on nested arrays that differ");
        return i;
    }
    static String name(Class<?> type) { return Objects.requireNonNullElse(type.getCanonicalName(), type.getName()); }
    private static String prefix(String text, String separator) { return text == null ? "" : text + separator; }
    static String format(String text, Object a, Object b) {
        String head = "".equals(text) ? "" : prefix(text, " ");
        if (!("" + a).equals("" + b)) return head + "expected:<" + a + "> but was:<" + b + ">";
        return head + "expected: " + typed(a) + " but was: " + typed(b);
    }
    private static String typed(Object o) { return (o == null ? "null" : o.getClass().getName()) + "<" + o + ">"; }
}
