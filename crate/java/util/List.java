package java.util;

import java.util.function.*;

public interface List<E> extends Collection<E> {
    E get(int index);
    E set(int index, E e);
    void add(int index, E e);
    boolean addAll(int index, Collection<? extends E> c);
    E remove(int index);
    int indexOf(Object o);
    int lastIndexOf(Object o);
    ListIterator<E> listIterator();
    ListIterator<E> listIterator(int index);
    List<E> subList(int from, int to);
    default void replaceAll(UnaryOperator<E> operator) {
        for (ListIterator<E> i = listIterator(); i.hasNext(); ) i.set(operator.apply(i.next()));
    }
    default void sort(Comparator<? super E> c) {
        Object[] sorted = toArray();
        Arrays.mergeSort(sorted, 0, sorted.length, c);
        for (int i = 0; i < sorted.length; i++) set(i, (E) sorted[i]);
    }
    static <E> List<E> copyOf(Collection<? extends E> c) { return Views.listOf(c.toArray()); }
    static <E> List<E> of() { return Views.listOf(); }
    static <E> List<E> of(E a) { return Views.listOf(new Object[] {a}); }
    static <E> List<E> of(E a, E b) { return Views.listOf(a, b); }
    static <E> List<E> of(E a, E b, E c) { return Views.listOf(a, b, c); }
    static <E> List<E> of(E a, E b, E c, E d) { return Views.listOf(a, b, c, d); }
    static <E> List<E> of(E a, E b, E c, E d, E e) { return Views.listOf(a, b, c, d, e); }
    static <E> List<E> of(E a, E b, E c, E d, E e, E f) { return Views.listOf(a, b, c, d, e, f); }
    static <E> List<E> of(E a, E b, E c, E d, E e, E f, E g) { return Views.listOf(a, b, c, d, e, f, g); }
    static <E> List<E> of(E a, E b, E c, E d, E e, E f, E g, E h) { return Views.listOf(a, b, c, d, e, f, g, h); }
    static <E> List<E> of(E a, E b, E c, E d, E e, E f, E g, E h, E i) {
        return Views.listOf(a, b, c, d, e, f, g, h, i);
    }
    static <E> List<E> of(E a, E b, E c, E d, E e, E f, E g, E h, E i, E j) {
        return Views.listOf(a, b, c, d, e, f, g, h, i, j);
    }
    static <E> List<E> of(E... elements) { return Views.listOf((Object[]) elements); }
}
