package java.util.concurrent;

import java.util.*;
import java.util.function.*;

/** Threads can switch in a program's comparator or function, so each operation excludes the others. */
public class ConcurrentSkipListMap<K, V> extends AbstractMap<K, V> implements ConcurrentNavigableMap<K, V> {
    private final TreeRange<K, V> map;

    private ConcurrentSkipListMap(TreeRange<K, V> map) { this.map = map; }
    public ConcurrentSkipListMap() { map = new TreeMap<K, V>(); }
    public ConcurrentSkipListMap(Comparator<? super K> order) { map = new TreeMap<K, V>(order); }
    public ConcurrentSkipListMap(Map<? extends K, ? extends V> other) { this(); putAll(other); }
    public ConcurrentSkipListMap(SortedMap<K, ? extends V> other) { this(other.comparator()); putAll(other); }
    public Comparator<? super K> comparator() { return map.comparator(); }
    public void clear() { synchronized (map.entries) { map.clear(); } }
    public int size() { return locked(() -> map.size()); }
    public V put(K key, V value) { return locked(() -> map.put(key, Objects.requireNonNull(value))); }
    public V putIfAbsent(K key, V value) { return locked(() -> map.putIfAbsent(key, Objects.requireNonNull(value))); }
    public V replace(K key, V value) { return locked(() -> map.replace(key, Objects.requireNonNull(value))); }
    public boolean replace(K key, V old, V value) {
        return locked(() -> map.replace(key, old, Objects.requireNonNull(value)));
    }
    public V remove(Object key) { return locked(() -> map.remove(key)); }
    public boolean remove(Object key, Object value) { return locked(() -> map.remove(key, value)); }
    public Entry<K, V> firstEntry() { return locked(() -> map.firstEntry()); }
    public Entry<K, V> lastEntry() { return locked(() -> map.lastEntry()); }
    public Entry<K, V> pollFirstEntry() { return locked(() -> map.pollFirstEntry()); }
    public Entry<K, V> lowerEntry(K key) { return locked(() -> map.lowerEntry(key)); }
    public Entry<K, V> floorEntry(K key) { return locked(() -> map.floorEntry(key)); }
    public Entry<K, V> ceilingEntry(K key) { return locked(() -> map.ceilingEntry(key)); }
    public Entry<K, V> higherEntry(K key) { return locked(() -> map.higherEntry(key)); }
    public V computeIfAbsent(K key, Function<? super K, ? extends V> f) {
        return locked(() -> super.computeIfAbsent(key, f));
    }
    public V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        return locked(() -> super.computeIfPresent(key, f));
    }
    public V compute(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        return locked(() -> super.compute(key, f));
    }
    public V merge(K key, V value, BiFunction<? super V, ? super V, ? extends V> f) {
        return locked(() -> super.merge(key, value, f));
    }
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> f) {
        for (K key : keySet()) computeIfPresent(key, (k, old) -> Objects.requireNonNull(f.apply(k, old)));
    }
    public ConcurrentNavigableMap<K, V> descendingMap() { return view(map.descendingMap()); }
    public ConcurrentNavigableMap<K, V> headMap(K to, boolean with) { return view(map.headMap(to, with)); }
    public ConcurrentNavigableMap<K, V> tailMap(K from, boolean with) { return view(map.tailMap(from, with)); }
    public ConcurrentNavigableMap<K, V> subMap(K from, boolean withFrom, K to, boolean withTo) {
        return view(map.subMap(from, withFrom, to, withTo));
    }
    public NavigableSet<K> keySet() { return navigableKeySet(); }
    public NavigableSet<K> navigableKeySet() { return new TreeKeys<K, V>(this, null); }
    public Set<Entry<K, V>> entrySet() {
        return new MapEntries<K, V>(this) {
            public Iterator<Entry<K, V>> iterator() { return new Cursor(); }
        };
    }

    /** It continues after its last key, whatever has changed since. */
    private class Cursor implements Iterator<Entry<K, V>> {
        Entry<K, V> next = firstEntry(), last;
        public boolean hasNext() { return next != null; }
        public Entry<K, V> next() {
            if (next == null) throw new NoSuchElementException();
            next = higherEntry((last = next).getKey());
            return last;
        }
        public void remove() {
            if (last == null) throw new IllegalStateException();
            ConcurrentSkipListMap.this.remove(last.getKey());
            last = null;
        }
    }

    Entry<K, V> findEntry(Object key) { return locked(() -> map.findEntry(key)); }
    private <R> R locked(Supplier<R> action) { synchronized (map.entries) { return action.get(); } }
    private ConcurrentNavigableMap<K, V> view(Map<K, V> part) {
        return new ConcurrentSkipListMap<K, V>((TreeRange<K, V>) part);
    }
}
