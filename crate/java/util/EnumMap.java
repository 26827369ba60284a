package java.util;

import java.util.concurrent.ConcurrentSkipListMap;

public class EnumMap<K extends Enum<K>, V> extends AbstractMap<K, V> {
    /** Its iterators tolerate changes, as those of Java's EnumMap do. */
    private final Map<Integer, Entry<K, V>> byOrdinal = new ConcurrentSkipListMap<>();

    public EnumMap(Class<K> type) {}
    public EnumMap(EnumMap<K, ? extends V> map) { putAll(map); }
    public EnumMap(Map<K, ? extends V> map) {
        if (map.isEmpty() && !(map instanceof EnumMap)) throw new IllegalArgumentException("Specified map is empty");
        putAll(map);
    }
    public int size() { return byOrdinal.size(); }
    public void clear() { byOrdinal.clear(); }
    public V put(K key, V value) {
        return byOrdinal.computeIfAbsent(key.ordinal(), i -> new KeyValue<K, V>(key, null)).setValue(value);
    }
    public V remove(Object key) { return containsKey(key) ? byOrdinal.remove(((K) key).ordinal()).getValue() : null; }
    public Set<Entry<K, V>> entrySet() {
        return new MapEntries<K, V>(this) {
            public Iterator<Entry<K, V>> iterator() { return byOrdinal.values().iterator(); }
        };
    }
}
