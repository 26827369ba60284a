package java.util;

class TreeKeys<E, V> extends MapKeys<E, V> implements NavigableSet<E> {
    final NavigableMap<E, V> map;

    TreeKeys(NavigableMap<E, V> map, V filler) { super(map, filler); this.map = map; }
    public Comparator<? super E> comparator() { return map.comparator(); }
    public E first() { return map.firstKey(); }
    public E last() { return map.lastKey(); }
    public E lower(E e) { return map.lowerKey(e); }
    public E floor(E e) { return map.floorKey(e); }
    public E ceiling(E e) { return map.ceilingKey(e); }
    public E higher(E e) { return map.higherKey(e); }
    public E pollFirst() { return TreeRange.keyOf(map.pollFirstEntry()); }
    public NavigableSet<E> descendingSet() { return keys(map.descendingMap()); }
    public NavigableSet<E> subSet(E a, boolean withA, E b, boolean withB) {
        return keys(map.subMap(a, withA, b, withB));
    }
    public NavigableSet<E> headSet(E to, boolean inclusive) { return keys(map.headMap(to, inclusive)); }
    public NavigableSet<E> tailSet(E from, boolean inclusive) { return keys(map.tailMap(from, inclusive)); }
    /** Programs cast a view of a TreeSet to TreeSet. */
    NavigableSet<E> keys(NavigableMap<E, V> part) {
        return filler == null ? part.navigableKeySet() : new TreeSet<E>((NavigableMap<E, Boolean>) part, true);
    }
}
