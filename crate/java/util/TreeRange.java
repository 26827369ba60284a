package java.util;

import java.util.function.*;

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
