package java.util;

public interface Set<E> extends Collection<E> {
    static <E> Set<E> copyOf(Collection<? extends E> c) { return Views.setOf(new HashSet<E>(c).toArray()); }
    static <E> Set<E> of() { return Views.setOf(); }
    static <E> Set<E> of(E a) { return Views.setOf(new Object[] {a}); }
    static <E> Set<E> of(E a, E b) { return Views.setOf(a, b); }
    static <E> Set<E> of(E a, E b, E c) { return Views.setOf(a, b, c); }
    static <E> Set<E> of(E a, E b, E c, E d) { return Views.setOf(a, b, c, d); }
    static <E> Set<E> of(E a, E b, E c, E d, E e) { return Views.setOf(a, b, c, d, e); }
    static <E> Set<E> of(E a, E b, E c, E d, E e, E f) { return Views.setOf(a, b, c, d, e, f); }
    static <E> Set<E> of(E a, E b, E c, E d, E e, E f, E g) { return Views.setOf(a, b, c, d, e, f, g); }
    static <E> Set<E> of(E a, E b, E c, E d, E e, E f, E g, E h) { return Views.setOf(a, b, c, d, e, f, g, h); }
    static <E> Set<E> of(E a, E b, E c, E d, E e, E f, E g, E h, E i) { return Views.setOf(a, b, c, d, e, f, g, h, i); }
    static <E> Set<E> of(E a, E b, E c, E d, E e, E f, E g, E h, E i, E j) {
        return Views.setOf(a, b, c, d, e, f, g, h, i, j);
    }
    static <E> Set<E> of(E... elements) { return Views.setOf((Object[]) elements); }
}
