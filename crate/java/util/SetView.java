package java.util;

class SetView<E> extends CollectionView<E> implements Set<E> {
    SetView(Collection<? extends E> c, Guard guard) { super(c, guard); }
    public boolean equals(Object o) { return o == this || guard.read(() -> c.equals(o)); }
    public int hashCode() { return guard.read(() -> c.hashCode()); }
}
