package java.util;

abstract class MapEntries<K, V> extends AbstractSet<Map.Entry<K, V>> {
    private final AbstractMap<K, V> map;

    MapEntries(AbstractMap<K, V> map) { this.map = map; }
    public int size() { return map.size(); }
    public void clear() { map.clear(); }
    public boolean contains(Object o) { return o instanceof Map.Entry<?, ?> e && e.equals(map.findEntry(e.getKey())); }
    public boolean remove(Object o) { return o instanceof Map.Entry<?, ?> e && map.remove(e.getKey(), e.getValue()); }
}
