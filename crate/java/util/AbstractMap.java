package java.util;

import java.util.function.*;

public abstract class AbstractMap<K, V> implements Map<K, V> {
    protected AbstractMap() {}
    public int size() { return entrySet().size(); }
    public boolean isEmpty() { return size() == 0; }
    public boolean containsKey(Object key) { return findEntry(key) != null; }
    public boolean containsValue(Object value) { return values().contains(value); }
    public V get(Object key) { Entry<K, V> e = findEntry(key); return e == null ? null : e.getValue(); }
    public V put(K key, V value) { throw new UnsupportedOperationException(); }
    public V remove(Object key) { V old = get(key); entrySet().remove(findEntry(key)); return old; }
    public void putAll(Map<? extends K, ? extends V> map) {
        for (Entry<? extends K, ? extends V> e : map.entrySet()) put(e.getKey(), e.getValue());
    }
    public void clear() { entrySet().clear(); }
    public Set<K> keySet() { return new MapKeys<K, V>(this, null); }
    public Collection<V> values() {
        return new AbstractCollection<V>() {
            public int size() { return AbstractMap.this.size(); }
            public void clear() { AbstractMap.this.clear(); }
            public Iterator<V> iterator() { return Views.map(entrySet().iterator(), e -> e.getValue()); }
            public void forEach(Consumer<? super V> action) { entrySet().forEach(e -> action.accept(e.getValue())); }
        };
    }
    public boolean equals(Object o) {
        if (o == this) return true;
        if (!(o instanceof Map<?, ?> other) || other.size() != size()) return false;
        try {
            for (Entry<K, V> e : entrySet()) if (!maps(other, e.getKey(), e.getValue())) return false;
            return true;
        } catch (ClassCastException | NullPointerException foreignKey) {
            return false;
        }
    }
    public int hashCode() { int hash = 0; for (Entry<K, V> e : entrySet()) hash += e.hashCode(); return hash; }
    public String toString() {
        StringJoiner text = new StringJoiner(", ", "{", "}");
        for (Entry<K, V> e : entrySet()) text.add(textOf(e.getKey()) + "=" + textOf(e.getValue()));
        return text.toString();
    }

    private Object textOf(Object o) { return o == this ? "(this Map)" : o; }
    Entry<K, V> findEntry(Object key) {
        for (Entry<K, V> e : entrySet()) if (Objects.equals(key, e.getKey())) return e;
        return null;
    }
    static boolean maps(Map<?, ?> map, Object key, Object value) {
        Object found = map.get(key);
        return found == null ? value == null && map.containsKey(key) : found.equals(value);
    }

    public static class SimpleEntry<K, V> extends KeyValue<K, V> {
        public SimpleEntry(K key, V value) { super(key, value); }
        public SimpleEntry(Entry<? extends K, ? extends V> e) { super(e.getKey(), e.getValue()); }
    }

    public static class SimpleImmutableEntry<K, V> extends KeyValue<K, V> {
        public SimpleImmutableEntry(K key, V value) { super(key, value); }
        public SimpleImmutableEntry(Entry<? extends K, ? extends V> e) { super(e.getKey(), e.getValue()); }
        public V setValue(V value) { throw new UnsupportedOperationException(); }
    }
}
