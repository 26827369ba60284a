// Sorted maps and sets, stored as a sorted list of entries, which is a tree.
package java.util;

import java.util.function.*;

public interface SortedMap<K, V> extends Map<K, V> {
    Comparator<? super K> comparator();
    K firstKey();
    K lastKey();
    SortedMap<K, V> subMap(K from, K to);
    SortedMap<K, V> headMap(K to);
    SortedMap<K, V> tailMap(K from);
}

public interface NavigableMap<K, V> extends SortedMap<K, V> {
    Entry<K, V> firstEntry();
    Entry<K, V> lastEntry();
    Entry<K, V> pollFirstEntry();
    Entry<K, V> lowerEntry(K key);
    Entry<K, V> floorEntry(K key);
    Entry<K, V> ceilingEntry(K key);
    Entry<K, V> higherEntry(K key);
    NavigableMap<K, V> descendingMap();
    NavigableMap<K, V> subMap(K from, boolean withFrom, K to, boolean withTo);
    NavigableMap<K, V> headMap(K to, boolean inclusive);
    NavigableMap<K, V> tailMap(K from, boolean inclusive);
    NavigableSet<K> navigableKeySet();
    default NavigableSet<K> descendingKeySet() { return descendingMap().navigableKeySet(); }
    default SortedMap<K, V> subMap(K from, K to) { return subMap(from, true, to, false); }
    default SortedMap<K, V> headMap(K to) { return headMap(to, false); }
    default SortedMap<K, V> tailMap(K from) { return tailMap(from, true); }
    default K firstKey() { return AbstractCollection.present(firstEntry()).getKey(); }
    default K lastKey() { return AbstractCollection.present(lastEntry()).getKey(); }
    default K lowerKey(K key) { return TreeRange.keyOf(lowerEntry(key)); }
    default K floorKey(K key) { return TreeRange.keyOf(floorEntry(key)); }
    default K ceilingKey(K key) { return TreeRange.keyOf(ceilingEntry(key)); }
    default K higherKey(K key) { return TreeRange.keyOf(higherEntry(key)); }
    default Entry<K, V> pollLastEntry() { return descendingMap().pollFirstEntry(); }
}

public interface SortedSet<E> extends Set<E> {
    Comparator<? super E> comparator();
    E first();
    E last();
    SortedSet<E> subSet(E from, E to);
    SortedSet<E> headSet(E to);
    SortedSet<E> tailSet(E from);
}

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

/** A list as a binary tree that is balanced by size. Only insertion rebalances it. */
final class EntryTree<K, V> extends AbstractList<Map.Entry<K, V>> {
    private static final class Node<K, V> extends KeyValue<K, V> {
        Node<K, V> left, right;
        int size;

        Node(K key, V value) { super(key, value); }
        Node<K, V> join(Node<K, V> l, Node<K, V> r) { left = l; right = r; size = l.size + r.size + 1; return this; }
        Node<K, V> rotateLeft() { Node<K, V> top = right; return top.join(join(left, top.left), top.right); }
        Node<K, V> rotateRight() { Node<K, V> top = left; return top.join(top.left, join(top.right, right)); }
    }

    private final Node<K, V> none = new Node<>(null, null);
    private Node<K, V> root = none;

    public int size() { return root.size; }
    public Map.Entry<K, V> get(int index) { return at(root, index); }
    public Map.Entry<K, V> remove(int i) { Node<K, V> old = at(root, i); root = drop(root, i); modCount++; return old; }
    void insert(int i, K key, V value) { root = insert(root, i, new Node<>(key, value).join(none, none)); modCount++; }
    /** As Collections.binarySearch. */
    int search(Object key, Comparator<?> c) {
        int before = 0;
        for (Node<K, V> n = root; n != none; ) {
            int order = Arrays.order(c, key, n.key);
            if (order == 0) return before + n.left.size;
            if (order < 0) n = n.left; else { before += n.left.size + 1; n = n.right; }
        }
        return -before - 1;
    }
    private Node<K, V> at(Node<K, V> n, int i) {
        while (i != n.left.size) if (i < n.left.size) n = n.left; else { i -= n.left.size + 1; n = n.right; }
        return n;
    }
    private Node<K, V> insert(Node<K, V> n, int i, Node<K, V> added) {
        if (n == none) return added;
        n.size++;
        if (i <= n.left.size) {
            Node<K, V> left = n.left = insert(n.left, i, added);
            if (left.right.size > n.right.size) n.left = left.rotateLeft();
            return n.left.left.size > n.right.size ? n.rotateRight() : n;
        }
        Node<K, V> right = n.right = insert(n.right, i - n.left.size - 1, added);
        if (right.left.size > n.left.size) n.right = right.rotateRight();
        return n.right.right.size > n.left.size ? n.rotateLeft() : n;
    }
    private Node<K, V> drop(Node<K, V> n, int i) {
        if (i == n.left.size) return n.right == none ? n.left : at(n.right, 0).join(n.left, drop(n.right, 0));
        if (i < n.left.size) n.left = drop(n.left, i); else n.right = drop(n.right, i - n.left.size - 1);
        n.size--;
        return n;
    }
}

/** A TreeMap or a view of a part of it. */
class TreeRange<K, V> extends AbstractMap<K, V> implements NavigableMap<K, V> {
    private final EntryTree<K, V> entries;
    private final Comparator<? super K> order;
    /** A key and whether it is included, or null for no bound. */
    private KeyValue<K, Boolean> low, high;
    private boolean descends;

    TreeRange(EntryTree<K, V> entries, Comparator<? super K> c) { this.entries = entries; order = c; }
    public Comparator<? super K> comparator() { return descends ? Collections.reverseOrder(order) : order; }
    public int size() { return Math.max(0, end() - begin()); }
    public void clear() { entries.removeRange(begin(), begin() + size()); }
    public V put(K key, V value) {
        if (!covers(key, false)) throw new IllegalArgumentException("key out of range");
        if (entries.isEmpty()) Arrays.order(order, key, key);
        int index = search(key);
        if (index >= 0) return entries.get(index).setValue(value);
        entries.insert(-index - 1, key, value);
        return null;
    }
    public V remove(Object key) { int i = indexOf(key); return i < 0 ? null : entries.remove(i).getValue(); }
    public V computeIfAbsent(K key, Function<? super K, ? extends V> f) {
        return NavigableMap.super.computeIfAbsent(key, k -> unchangedSince(entries.modCount, f.apply(k)));
    }
    public V compute(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        return NavigableMap.super.compute(key, (k, old) -> unchangedSince(entries.modCount, f.apply(k, old)));
    }
    public Entry<K, V> firstEntry() { return snapshot(descends ? end() - 1 : begin()); }
    public Entry<K, V> lastEntry() { return snapshot(descends ? begin() : end() - 1); }
    public Entry<K, V> pollFirstEntry() {
        return isEmpty() ? null : new SimpleImmutableEntry<K, V>(entries.remove(descends ? end() - 1 : begin()));
    }
    public Entry<K, V> lowerEntry(K key) { return nearest(key, descends, false); }
    public Entry<K, V> floorEntry(K key) { return nearest(key, descends, true); }
    public Entry<K, V> ceilingEntry(K key) { return nearest(key, !descends, true); }
    public Entry<K, V> higherEntry(K key) { return nearest(key, !descends, false); }
    public NavigableMap<K, V> descendingMap() { return view(null, null, !descends); }
    public NavigableMap<K, V> headMap(K to, boolean with) { return view(null, bound(to, with, "to"), descends); }
    public NavigableMap<K, V> tailMap(K from, boolean with) { return view(bound(from, with, "from"), null, descends); }
    public NavigableMap<K, V> subMap(K from, boolean withFrom, K to, boolean withTo) {
        NavigableMap<K, V> part = view(bound(from, withFrom, "from"), bound(to, withTo, "to"), descends);
        if (Arrays.order(comparator(), from, to) > 0) throw new IllegalArgumentException("fromKey > toKey");
        return part;
    }
    public Set<K> keySet() { return navigableKeySet(); }
    public NavigableSet<K> navigableKeySet() { return new TreeKeys<K, V>(this, null); }
    public Set<Entry<K, V>> entrySet() {
        return new MapEntries<K, V>(this) {
            public Iterator<Entry<K, V>> iterator() { return new Cursor(); }
            public void forEach(Consumer<? super Entry<K, V>> action) {
                int expected = entries.modCount;
                iterator().forEachRemaining(action);
                unchangedSince(expected, null);
            }
        };
    }

    private class Cursor extends ListCursor<Entry<K, V>> {
        int left = size();

        Cursor() { super(entries, descends ? end() : begin()); }
        public boolean hasNext() { return left > 0; }
        public Entry<K, V> next() {
            if (left-- <= 0) throw new NoSuchElementException();
            return descends ? previous() : super.next();
        }
    }

    static <K> K keyOf(Entry<K, ?> e) { return e == null ? null : e.getKey(); }
    Entry<K, V> findEntry(Object key) { int i = indexOf(key); return i < 0 ? null : entries.get(i); }
    private int indexOf(Object key) {
        // As in Java, the cast fails even if there is nothing to compare the key with.
        return covers(key, false) ? search(order == null ? (Comparable<?>) key : key) : -1;
    }
    private V unchangedSince(int then, V v) { ConcurrentModificationException.check(then, entries.modCount); return v; }
    private int search(Object key) { return entries.search(order == null ? Objects.requireNonNull(key) : key, order); }
    /** The index before or after the key. */
    private int rank(K key, boolean after) { int i = search(key); return i < 0 ? -i - 1 : after ? i + 1 : i; }
    private int begin() { return low == null ? 0 : rank(low.key, !low.value); }
    private int end() { return high == null ? entries.size() : rank(high.key, high.value); }
    private boolean covers(Object key, boolean closed) {
        return (low == null || Arrays.order(order, key, low.key) > (closed || low.value ? -1 : 0))
            && (high == null || Arrays.order(order, key, high.key) < (closed || high.value ? 1 : 0));
    }
    private Entry<K, V> snapshot(int i) {
        return i < begin() || i >= end() ? null : new AbstractMap.SimpleImmutableEntry<K, V>(entries.get(i));
    }
    private Entry<K, V> nearest(K key, boolean above, boolean with) {
        return snapshot(above ? Math.max(begin(), rank(key, !with)) : Math.min(end(), rank(key, with)) - 1);
    }
    private KeyValue<K, Boolean> bound(K key, boolean inclusive, String name) {
        Arrays.order(order, key, key);
        if (!covers(key, !inclusive)) throw new IllegalArgumentException(name + "Key out of range");
        return new KeyValue<K, Boolean>(key, inclusive);
    }
    private NavigableMap<K, V> view(KeyValue<K, Boolean> from, KeyValue<K, Boolean> to, boolean descending) {
        TreeRange<K, V> view = new TreeRange<>(entries, order);
        KeyValue<K, Boolean> lower = descends ? to : from, upper = descends ? from : to;
        view.low = lower != null ? lower : low;
        view.high = upper != null ? upper : high;
        view.descends = descending;
        return view;
    }
}

public class TreeMap<K, V> extends TreeRange<K, V> {
    public TreeMap() { super(new EntryTree<>(), null); }
    public TreeMap(Comparator<? super K> comparator) { super(new EntryTree<>(), comparator); }
    public TreeMap(Map<? extends K, ? extends V> map) { this(); putAll(map); }
    public TreeMap(SortedMap<K, ? extends V> map) { this(map.comparator()); putAll(map); }
}

class TreeKeys<E, V> extends MapKeys<E, V> implements NavigableSet<E> {
    private final NavigableMap<E, V> map;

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
    private NavigableSet<E> keys(NavigableMap<E, V> part) {
        return filler == null ? part.navigableKeySet() : new TreeSet<E>((NavigableMap<E, Boolean>) part, true);
    }
}

public class TreeSet<E> extends TreeKeys<E, Boolean> {
    TreeSet(NavigableMap<E, Boolean> map, boolean filler) { super(map, filler); }
    public TreeSet() { this(new TreeMap<E, Boolean>(), true); }
    public TreeSet(Comparator<? super E> comparator) { this(new TreeMap<E, Boolean>(comparator), true); }
    public TreeSet(Collection<? extends E> c) { this(); addAll(c); }
    public TreeSet(SortedSet<E> set) { this(set.comparator()); addAll(set); }
}
