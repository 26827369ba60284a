// The overloads for primitive types share one implementation, which boxes the elements. A record's bytes can be many,
// so byte[] has its own equals and hashCode.
package java.util;

import java.util.function.*;
import java.util.stream.*;
import steplog.*;

public final class Arrays {
    /** Below this length, Java sorts by binary insertion. Doing so too gives a comparator the same calls. */
    private static final int MERGE_LENGTH_MIN = 32;

    private Arrays() {}
    public static <T> List<T> asList(T... a) {
        Objects.requireNonNull(a);
        return new AbstractList<T>() {
            public int size() { return a.length; }
            public T get(int index) { return a[index]; }
            public T set(int index, T e) { T old = a[index]; a[index] = e; return old; }
            public Iterator<T> iterator() { return Views.map(super.iterator(), e -> e, "remove"); }
        };
    }
    public static String deepToString(Object[] a) { return text(a, true); }
    public static int deepHashCode(Object[] a) { return hash(a, true); }
    public static boolean deepEquals(Object[] a, Object[] b) { return same(a, b); }
    public static <T> T[] copyOf(T[] a, int length) { return copyOfRange(a, 0, new Object[length].length); }
    public static <T> T[] copyOfRange(T[] a, int i, int j) { return copy(a, i, Vm.newArrayLike(a, span(i, j))); }
    public static <T> void sort(T[] a, Comparator<? super T> c) { mergeSort(a, 0, a.length, c); }
    public static <T> void sort(T[] a, int i, int j, Comparator<? super T> c) { range(a, i, j); mergeSort(a, i, j, c); }
    public static void sort(Object[] a, int from, int to) { sort(a, from, to, null); }
    public static <T> boolean equals(T[] a, T[] b, Comparator<? super T> c) {
        return equal(a, b, (x, y) -> order(c, x, y) == 0);
    }
    public static <T> boolean equals(T[] a, int i, int j, T[] b, int k, int l, Comparator<? super T> c) {
        return range(a, i, j) == range(b, k, l) && equals(copyOfRange(a, i, j), copyOfRange(b, k, l), c);
    }
    public static <T> Stream<T> stream(T[] a) { return asList(a).stream(); }
    public static <T> Stream<T> stream(T[] a, int i, int j) { return indexes(a, i, j).mapToObj(k -> a[k]); }

    public static String toString(boolean[] a) { return text(a, false); }
    public static String toString(byte[] a) { return text(a, false); }
    public static String toString(char[] a) { return text(a, false); }
    public static String toString(short[] a) { return text(a, false); }
    public static String toString(int[] a) { return text(a, false); }
    public static String toString(long[] a) { return text(a, false); }
    public static String toString(float[] a) { return text(a, false); }
    public static String toString(double[] a) { return text(a, false); }
    public static String toString(Object[] a) { return text(a, false); }

    public static int hashCode(boolean[] a) { return hash(a, false); }
    public static int hashCode(byte[] a) {
        int hash = a == null ? 0 : 1;
        if (a != null) for (byte b : a) hash = 31 * hash + b;
        return hash;
    }
    public static int hashCode(char[] a) { return hash(a, false); }
    public static int hashCode(short[] a) { return hash(a, false); }
    public static int hashCode(int[] a) { return hash(a, false); }
    public static int hashCode(long[] a) { return hash(a, false); }
    public static int hashCode(float[] a) { return hash(a, false); }
    public static int hashCode(double[] a) { return hash(a, false); }
    public static int hashCode(Object[] a) { return hash(a, false); }

    public static boolean equals(boolean[] a, boolean[] b) { return equal(a, b, Objects::equals); }
    public static boolean equals(byte[] a, byte[] b) {
        if (a == null || b == null || a.length != b.length) return a == b;
        for (int i = 0; i < a.length; i++) if (a[i] != b[i]) return false;
        return true;
    }
    public static boolean equals(char[] a, char[] b) { return equal(a, b, Objects::equals); }
    public static boolean equals(short[] a, short[] b) { return equal(a, b, Objects::equals); }
    public static boolean equals(int[] a, int[] b) { return equal(a, b, Objects::equals); }
    public static boolean equals(long[] a, long[] b) { return equal(a, b, Objects::equals); }
    public static boolean equals(float[] a, float[] b) { return equal(a, b, Objects::equals); }
    public static boolean equals(double[] a, double[] b) { return equal(a, b, Objects::equals); }
    public static boolean equals(Object[] a, Object[] b) { return equal(a, b, Objects::equals); }

    public static boolean equals(boolean[] a, int i, int j, boolean[] b, int k, int l) {
        return equal(a, i, j, b, k, l);
    }
    public static boolean equals(byte[] a, int i, int j, byte[] b, int k, int l) { return equal(a, i, j, b, k, l); }
    public static boolean equals(char[] a, int i, int j, char[] b, int k, int l) { return equal(a, i, j, b, k, l); }
    public static boolean equals(short[] a, int i, int j, short[] b, int k, int l) { return equal(a, i, j, b, k, l); }
    public static boolean equals(int[] a, int i, int j, int[] b, int k, int l) { return equal(a, i, j, b, k, l); }
    public static boolean equals(long[] a, int i, int j, long[] b, int k, int l) { return equal(a, i, j, b, k, l); }
    public static boolean equals(float[] a, int i, int j, float[] b, int k, int l) { return equal(a, i, j, b, k, l); }
    public static boolean equals(double[] a, int i, int j, double[] b, int k, int l) { return equal(a, i, j, b, k, l); }
    public static boolean equals(Object[] a, int i, int j, Object[] b, int k, int l) { return equal(a, i, j, b, k, l); }

    public static void fill(boolean[] a, boolean value) { fill(a, 0, a.length, value); }
    public static void fill(byte[] a, byte value) { fill(a, 0, a.length, value); }
    public static void fill(char[] a, char value) { fill(a, 0, a.length, value); }
    public static void fill(short[] a, short value) { fill(a, 0, a.length, value); }
    public static void fill(int[] a, int value) { fill(a, 0, a.length, value); }
    public static void fill(long[] a, long value) { fill(a, 0, a.length, value); }
    public static void fill(float[] a, float value) { fill(a, 0, a.length, value); }
    public static void fill(double[] a, double value) { fill(a, 0, a.length, value); }
    public static void fill(Object[] a, Object value) { fill(a, 0, a.length, value); }

    public static void fill(boolean[] a, int i, int j, boolean value) { for (range(a, i, j); i < j; ) a[i++] = value; }
    public static void fill(byte[] a, int i, int j, byte value) { for (range(a, i, j); i < j; ) a[i++] = value; }
    public static void fill(char[] a, int i, int j, char value) { for (range(a, i, j); i < j; ) a[i++] = value; }
    public static void fill(short[] a, int i, int j, short value) { for (range(a, i, j); i < j; ) a[i++] = value; }
    public static void fill(int[] a, int i, int j, int value) { for (range(a, i, j); i < j; ) a[i++] = value; }
    public static void fill(long[] a, int i, int j, long value) { for (range(a, i, j); i < j; ) a[i++] = value; }
    public static void fill(float[] a, int i, int j, float value) { for (range(a, i, j); i < j; ) a[i++] = value; }
    public static void fill(double[] a, int i, int j, double value) { for (range(a, i, j); i < j; ) a[i++] = value; }
    public static void fill(Object[] a, int i, int j, Object value) { for (range(a, i, j); i < j; ) a[i++] = value; }

    public static boolean[] copyOf(boolean[] a, int length) { return copy(a, 0, new boolean[length]); }
    public static byte[] copyOf(byte[] a, int length) { return copy(a, 0, new byte[length]); }
    public static char[] copyOf(char[] a, int length) { return copy(a, 0, new char[length]); }
    public static short[] copyOf(short[] a, int length) { return copy(a, 0, new short[length]); }
    public static int[] copyOf(int[] a, int length) { return copy(a, 0, new int[length]); }
    public static long[] copyOf(long[] a, int length) { return copy(a, 0, new long[length]); }
    public static float[] copyOf(float[] a, int length) { return copy(a, 0, new float[length]); }
    public static double[] copyOf(double[] a, int length) { return copy(a, 0, new double[length]); }

    public static boolean[] copyOfRange(boolean[] a, int i, int j) { return copy(a, i, new boolean[span(i, j)]); }
    public static byte[] copyOfRange(byte[] a, int i, int j) { return copy(a, i, new byte[span(i, j)]); }
    public static char[] copyOfRange(char[] a, int i, int j) { return copy(a, i, new char[span(i, j)]); }
    public static short[] copyOfRange(short[] a, int i, int j) { return copy(a, i, new short[span(i, j)]); }
    public static int[] copyOfRange(int[] a, int i, int j) { return copy(a, i, new int[span(i, j)]); }
    public static long[] copyOfRange(long[] a, int i, int j) { return copy(a, i, new long[span(i, j)]); }
    public static float[] copyOfRange(float[] a, int i, int j) { return copy(a, i, new float[span(i, j)]); }
    public static double[] copyOfRange(double[] a, int i, int j) { return copy(a, i, new double[span(i, j)]); }

    public static void sort(byte[] a) { sort(a, 0, a.length); }
    public static void sort(char[] a) { sort(a, 0, a.length); }
    public static void sort(short[] a) { sort(a, 0, a.length); }
    public static void sort(int[] a) { sort(a, 0, a.length); }
    public static void sort(long[] a) { sort(a, 0, a.length); }
    public static void sort(float[] a) { sort(a, 0, a.length); }
    public static void sort(double[] a) { sort(a, 0, a.length); }
    public static void sort(Object[] a) { sort(a, 0, a.length); }

    public static void sort(byte[] a, int from, int to) { sortBoxed(a, from, to, (e, i) -> a[i] = (byte) e); }
    public static void sort(char[] a, int from, int to) { sortBoxed(a, from, to, (e, i) -> a[i] = (char) e); }
    public static void sort(short[] a, int from, int to) { sortBoxed(a, from, to, (e, i) -> a[i] = (short) e); }
    public static void sort(int[] a, int from, int to) { sortBoxed(a, from, to, (e, i) -> a[i] = (int) e); }
    public static void sort(long[] a, int from, int to) { sortBoxed(a, from, to, (e, i) -> a[i] = (long) e); }
    public static void sort(float[] a, int from, int to) { sortBoxed(a, from, to, (e, i) -> a[i] = (float) e); }
    public static void sort(double[] a, int from, int to) { sortBoxed(a, from, to, (e, i) -> a[i] = (double) e); }

    public static IntStream stream(int[] a) { return stream(a, 0, a.length); }
    public static IntStream stream(int[] a, int i, int j) { return indexes(a, i, j).map(k -> a[k]); }
    public static LongStream stream(long[] a) { return stream(a, 0, a.length); }
    public static LongStream stream(long[] a, int i, int j) { return indexes(a, i, j).mapToLong(k -> a[k]); }
    public static DoubleStream stream(double[] a) { return stream(a, 0, a.length); }
    public static DoubleStream stream(double[] a, int i, int j) { return indexes(a, i, j).mapToDouble(k -> a[k]); }

    public static int binarySearch(byte[] a, byte key) { return search(a.length, i -> a[i], key, null); }
    public static int binarySearch(char[] a, char key) { return search(a.length, i -> a[i], key, null); }
    public static int binarySearch(short[] a, short key) { return search(a.length, i -> a[i], key, null); }
    public static int binarySearch(int[] a, int key) { return search(a.length, i -> a[i], key, null); }
    public static int binarySearch(long[] a, long key) { return search(a.length, i -> a[i], key, null); }
    public static int binarySearch(float[] a, float key) { return search(a.length, i -> a[i], key, null); }
    public static int binarySearch(double[] a, double key) { return search(a.length, i -> a[i], key, null); }
    public static int binarySearch(Object[] a, Object key) { return search(a.length, i -> a[i], key, null); }
    public static <T> int binarySearch(T[] a, T key, Comparator<? super T> c) {
        return search(a.length, i -> a[i], key, c);
    }

    static int search(int length, IntFunction<Object> element, Object key, Comparator<?> c) {
        int low = 0;
        for (int high = length - 1; low <= high; ) {
            int middle = low + high >>> 1, order = order(c, element.apply(middle), key);
            if (order == 0) return middle;
            if (order < 0) low = middle + 1; else high = middle - 1;
        }
        return -low - 1;
    }
    private static int length(Object a) { return Vm.arrayLength(Objects.requireNonNull(a)); }
    private static boolean isArray(Object o) { return o != null && Vm.arrayLength(o) >= 0; }
    private static Object at(Object array, int i) {
        if (array instanceof Object[] a) return a[i];
        if (array instanceof byte[] a) return a[i];
        if (array instanceof int[] a) return a[i];
        if (array instanceof long[] a) return a[i];
        if (array instanceof char[] a) return a[i];
        if (array instanceof double[] a) return a[i];
        if (array instanceof float[] a) return a[i];
        if (array instanceof short[] a) return a[i];
        return ((boolean[]) array)[i];
    }
    private static int span(int from, int to) {
        if (from > to) throw new IllegalArgumentException(from + " > " + to);
        return to - from;
    }
    private static int range(Object a, int from, int to) {
        if (from > to) throw new IllegalArgumentException("fromIndex(" + from + ") > toIndex(" + to + ")");
        if (from < 0 || to > length(a)) throw new ArrayIndexOutOfBoundsException(from < 0 ? from : to);
        return to - from;
    }
    private static IntStream indexes(Object a, int from, int to) {
        if (from > to) throw new ArrayIndexOutOfBoundsException("origin(" + from + ") > fence(" + to + ")");
        return IntStream.range(from, from + range(a, from, to));
    }
    private static <A> A copy(A source, int from, A target) {
        System.arraycopy(source, from, target, 0, Math.min(length(source) - from, length(target)));
        return target;
    }
    private static String text(Object a, boolean deep) {
        if (a == null) return "null";
        StringJoiner text = new StringJoiner(", ", "[", "]");
        for (int i = 0, n = length(a); i < n; i++) {
            Object e = at(a, i);
            text.add(!deep || !isArray(e) ? String.valueOf(e) : e == a ? "[...]" : text(e, true));
        }
        return text.toString();
    }
    private static int hash(Object a, boolean deep) {
        if (a == null) return 0;
        int hash = 1;
        for (int i = 0, n = length(a); i < n; i++) {
            Object e = at(a, i);
            hash = 31 * hash + (deep && isArray(e) ? hash(e, true) : Objects.hashCode(e));
        }
        return hash;
    }
    private static boolean equal(Object a, Object b, BiPredicate<Object, Object> equal) {
        if (a == b) return true;
        if (a == null || b == null || length(a) != length(b)) return false;
        for (int i = 0, n = length(a); i < n; i++) if (!equal.test(at(a, i), at(b, i))) return false;
        return true;
    }
    private static boolean equal(Object a, int i, int j, Object b, int k, int l) {
        if (range(a, i, j) != range(b, k, l)) return false;
        while (i < j) if (!Objects.equals(at(a, i++), at(b, k++))) return false;
        return true;
    }
    static boolean same(Object a, Object b) {
        if (!isArray(a) || b == null) return Objects.equals(a, b);
        boolean comparable = a instanceof Object[] ? b instanceof Object[] : Vm.classOf(a) == Vm.classOf(b);
        return comparable && equal(a, b, Arrays::same);
    }
    /** A null comparator stands for the natural order. */
    static int order(Comparator<?> c, Object a, Object b) {
        return c == null ? ((Comparable<Object>) a).compareTo(b) : ((Comparator<Object>) c).compare(a, b);
    }
    private static void sortBoxed(Object a, int from, int to, BiConsumer<Object, Integer> store) {
        Object[] boxes = new Object[range(a, from, to)];
        for (int i = from; i < to; i++) boxes[i - from] = at(a, i);
        mergeSort(boxes, 0, boxes.length, null);
        for (int i = from; i < to; i++) store.accept(boxes[i - from], i);
    }
    static void mergeSort(Object[] a, int from, int to, Comparator<?> c) {
        if (to - from < MERGE_LENGTH_MIN) { insertionSort(a, from, to, c); return; }
        int right = from + to >>> 1;
        mergeSort(a, from, right, c);
        mergeSort(a, right, to, c);
        Object[] left = copyOfRange(a, from, right);
        for (int i = 0; i < left.length; ) {
            a[from++] = right < to && order(c, a[right], left[i]) < 0 ? a[right++] : left[i++];
        }
    }
    private static void insertionSort(Object[] a, int from, int to, Comparator<?> c) {
        if (to - from < 2) return;
        boolean descends = order(c, a[from + 1], a[from]) < 0;
        int sorted = from + 2;
        while (sorted < to && (order(c, a[sorted], a[sorted - 1]) < 0) == descends) sorted++;
        if (descends) Collections.reverse(asList(a).subList(from, sorted));
        for (; sorted < to; sorted++) {
            Object e = a[sorted];
            int low = from;
            for (int high = sorted; low < high; ) {
                int middle = low + high >>> 1;
                if (order(c, e, a[middle]) < 0) high = middle; else low = middle + 1;
            }
            Vm.arraycopy(a, low, a, low + 1, sorted - low);
            a[low] = e;
        }
    }
}
