package java.util;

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
