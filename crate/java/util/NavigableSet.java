package java.util;

public interface NavigableSet<E> extends SortedSet<E> {
    E lower(E e);
    E floor(E e);
    E ceiling(E e);
    E higher(E e);
    E pollFirst();
    NavigableSet<E> descendingSet();
    NavigableSet<E> subSet(E from, boolean withFrom, E to, boolean withTo);
    NavigableSet<E> headSet(E to, boolean inclusive);
    NavigableSet<E> tailSet(E from, boolean inclusive);
    default E pollLast() { return descendingSet().pollFirst(); }
    default Iterator<E> descendingIterator() { return descendingSet().iterator(); }
    default SortedSet<E> subSet(E from, E to) { return subSet(from, true, to, false); }
    default SortedSet<E> headSet(E to) { return headSet(to, false); }
    default SortedSet<E> tailSet(E from) { return tailSet(from, true); }
}
