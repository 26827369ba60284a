package org.junit.jupiter.api;

import java.util.*;
import java.util.function.Supplier;
import org.junit.Assert;
import org.junit.jupiter.api.function.*;
import org.opentest4j.AssertionFailedError;

/** JUnit 5.13. `a` is the expected value, and `b` the actual one. A `text` is a String, a Supplier of one, or null. */
public class Assertions {
    protected Assertions() {}
    public static <V> V fail() { return fail(null, null); }
    public static <V> V fail(String text) { return fail(text, null); }
    public static <V> V fail(Throwable cause) { return fail(null, cause); }
    public static <V> V fail(String text, Throwable cause) { throw new AssertionFailedError(text, cause); }
    public static void assertTrue(boolean b) { equal(true, b, null); }
    public static void assertTrue(boolean b, String text) { equal(true, b, text); }
    public static void assertTrue(boolean b, Supplier<String> text) { equal(true, b, text); }
    public static void assertFalse(boolean b) { equal(false, b, null); }
    public static void assertFalse(boolean b, String text) { equal(false, b, text); }
    public static void assertFalse(boolean b, Supplier<String> text) { equal(false, b, text); }
    public static void assertNull(Object b) { equal(null, b, null); }
    public static void assertNull(Object b, String text) { equal(null, b, text); }
    public static void assertNull(Object b, Supplier<String> text) { equal(null, b, text); }
    public static void assertNotNull(Object b) { notNull(b, null); }
    public static void assertNotNull(Object b, String text) { notNull(b, text); }
    public static void assertNotNull(Object b, Supplier<String> text) { notNull(b, text); }
    public static void assertSame(Object a, Object b) { same(a, b, null); }
    public static void assertSame(Object a, Object b, String text) { same(a, b, text); }
    public static void assertEquals(Object a, Object b) { equal(a, b, null); }
    public static void assertEquals(Object a, Object b, String text) { equal(a, b, text); }
    public static void assertEquals(Object a, Object b, Supplier<String> text) { equal(a, b, text); }
    public static void assertEquals(char a, char b) { equal(a, b, null); }
    public static void assertEquals(char a, char b, String text) { equal(a, b, text); }
    public static void assertEquals(long a, long b) { equal(a, b, null); }
    public static void assertEquals(long a, long b, String text) { equal(a, b, text); }
    public static void assertEquals(long a, long b, Supplier<String> text) { equal(a, b, text); }
    public static void assertEquals(float a, float b) { equal(a, b, null); }
    public static void assertEquals(float a, float b, String text) { equal(a, b, text); }
    public static void assertEquals(double a, double b) { equal(a, b, null); }
    public static void assertEquals(double a, double b, String text) { equal(a, b, text); }
    public static void assertEquals(int a, Integer b) { equal(a, b, null); }
    public static void assertEquals(int a, Integer b, String text) { equal(a, b, text); }
    public static void assertEquals(Integer a, int b) { equal(a, b, null); }
    public static void assertEquals(Integer a, int b, String text) { equal(a, b, text); }
    public static void assertEquals(long a, Long b) { equal(a, b, null); }
    public static void assertEquals(long a, Long b, String text) { equal(a, b, text); }
    public static void assertEquals(Long a, long b) { equal(a, b, null); }
    public static void assertEquals(Long a, long b, String text) { equal(a, b, text); }
    public static void assertEquals(double a, Double b) { equal(a, b, null); }
    public static void assertEquals(double a, Double b, String text) { equal(a, b, text); }
    public static void assertEquals(float a, float b, float delta) { near(a, b, a - b, delta, null); }
    public static void assertEquals(float a, float b, float delta, String text) { near(a, b, a - b, delta, text); }
    public static void assertEquals(double a, double b, double delta) { near(a, b, a - b, delta, null); }
    public static void assertEquals(double a, double b, double delta, String text) { near(a, b, a - b, delta, text); }
    public static void assertNotEquals(Object a, Object b) { differ(a, b, null); }
    public static void assertNotEquals(Object a, Object b, String text) { differ(a, b, text); }
    public static void assertNotEquals(char a, char b) { differ(a, b, null); }
    public static void assertNotEquals(char a, char b, String text) { differ(a, b, text); }
    public static void assertNotEquals(long a, long b) { differ(a, b, null); }
    public static void assertNotEquals(long a, long b, String text) { differ(a, b, text); }
    public static void assertNotEquals(float a, float b) { differ(a, b, null); }
    public static void assertNotEquals(float a, float b, String text) { differ(a, b, text); }
    public static void assertNotEquals(double a, double b) { differ(a, b, null); }
    public static void assertNotEquals(double a, double b, String text) { differ(a, b, text); }
    public static void assertArrayEquals(byte[] a, byte[] b) { arrays(a, b, null); }
    public static void assertArrayEquals(byte[] a, byte[] b, String text) { arrays(a, b, text); }
    public static void assertArrayEquals(int[] a, int[] b) { arrays(a, b, null); }
    public static void assertArrayEquals(int[] a, int[] b, String text) { arrays(a, b, text); }
    public static void assertArrayEquals(long[] a, long[] b) { arrays(a, b, null); }
    public static void assertArrayEquals(long[] a, long[] b, String text) { arrays(a, b, text); }
    public static void assertArrayEquals(Object[] a, Object[] b) { arrays(a, b, null); }
    public static void assertArrayEquals(Object[] a, Object[] b, String text) { arrays(a, b, text); }
    public static <T> T assertInstanceOf(Class<T> type, Object b) {
        return instance(type, b, b == null ? "null value" : "type", null);
    }
    public static <T> T assertInstanceOf(Class<T> type, Object b, String text) {
        return instance(type, b, b == null ? "null value" : "type", text);
    }
    public static <T extends Throwable> T assertThrows(Class<T> type, Executable code) {
        return assertThrows(type, code, null);
    }
    public static <T extends Throwable> T assertThrows(Class<T> type, Executable code, String text) {
        try { code.execute(); } catch (Throwable e) { return instance(type, e, "exception type thrown", text); }
        return fail(prefix(text) + "Expected " + Assert.name(type) + " to be thrown, but nothing was thrown.");
    }
    public static void assertDoesNotThrow(Executable code) { assertDoesNotThrow(code, null); }
    public static void assertDoesNotThrow(Executable code, String text) {
        assertDoesNotThrow(() -> { code.execute(); return null; }, text);
    }
    public static <T> T assertDoesNotThrow(ThrowingSupplier<T> code) { return assertDoesNotThrow(code, null); }
    public static <T> T assertDoesNotThrow(ThrowingSupplier<T> code, String text) {
        try {
            return code.get();
        } catch (Throwable e) {
            return fail(prefix(text) + "Unexpected exception thrown: " + e, e);
        }
    }

    private static void notNull(Object b, Object text) { if (b == null) fail(prefix(text) + "expected: not <null>"); }
    private static void same(Object a, Object b, Object text) { if (a != b) fail(prefix(text) + format(a, b)); }
    private static void equal(Object a, Object b, Object text) { if (!Objects.equals(a, b)) same(a, b, text); }
    private static void near(Object a, Object b, double difference, double delta, Object text) {
        if (!(delta >= 0)) fail("positive delta expected but was: <" + delta + ">");
        if (!(Math.abs(difference) <= delta)) equal(a, b, text);
    }
    private static void differ(Object a, Object b, Object text) {
        if (Objects.equals(a, b)) fail(prefix(text) + "expected: not equal but was: <" + b + ">");
    }
    private static void arrays(Object a, Object b, Object text) {
        if (Arrays.same(a, b)) return;
        if (a == null || b == null) fail(prefix(text) + (a == null ? "expected" : "actual") + " array was <null>");
        int m = Arrays.length(a), n = Arrays.length(b);
        if (m != n) fail(prefix(text) + "array lengths differ, " + format(m, n));
        int i = Assert.firstDifference(a, b);
        fail(prefix(text) + "array contents differ at index [" + i + "], " + format(Arrays.at(a, i), Arrays.at(b, i)));
    }
    private static <T> T instance(Class<T> type, Object b, String what, Object text) {
        if (type.isInstance(b)) return (T) b;
        String found = format(type, b == null ? null : b.getClass());
        return fail(prefix(text) + "Unexpected " + what + ", " + found, b instanceof Throwable e ? e : null);
    }
    private static String prefix(Object text) {
        if (text instanceof Supplier<?> supplier) text = supplier.get();
        return text == null || text.toString().isBlank() ? "" : text + " ==> ";
    }
    private static String format(Object a, Object b) {
        String x = show(a), y = show(b);
        return "expected: " + (x.equals(y) ? identity(a) + x + " but was: " + identity(b) + y : x + " but was: " + y);
    }
    private static String show(Object o) {
        return "<" + (o instanceof Class<?> type ? Assert.name(type) : Arrays.isArray(o) ? Arrays.text(o, true) : o)
            + ">";
    }
    private static String identity(Object o) {
        return o == null ? "" : o.getClass().getName() + "@" + Integer.toHexString(System.identityHashCode(o));
    }
}
