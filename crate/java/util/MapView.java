package java.util;

import java.util.function.*;

class MapView<K, V> implements Map<K, V> {
    final Map<K, V> map;
    final Guard guard;

    MapView(Map<? extends K, ? extends V> map, Guard guard) {
        this.map = (Map<K, V>) Objects.requireNonNull(map);
        this.guard = Guard.of(guard, this);
    }
    public int size() { return guard.read(() -> map.size()); }
    public boolean isEmpty() { return size() == 0; }
    public boolean containsKey(Object key) { return guard.read(() -> map.containsKey(guard.key(key))); }
    public boolean containsValue(Object value) { return guard.read(() -> map.containsValue(guard.key(value))); }
    public V get(Object key) { return guard.read(() -> map.get(guard.key(key))); }
    public V getOrDefault(Object key, V other) { return guard.read(() -> map.getOrDefault(guard.key(key), other)); }
    public void forEach(BiConsumer<? super K, ? super V> action) { guard.visit(() -> map.forEach(action)); }
    public boolean equals(Object o) { return o == this || guard.read(() -> map.equals(o)); }
    public int hashCode() { return guard.read(() -> map.hashCode()); }
    public String toString() { return guard.read(() -> map.toString()); }
    public Set<K> keySet() { return new SetView<K>(map.keySet(), guard); }
    public Collection<V> values() { return new CollectionView<V>(map.values(), guard); }
    public Set<Entry<K, V>> entrySet() {
        Set<Entry<K, V>> entries = map.entrySet();
        return new SetView<Entry<K, V>>(guard.lock != null ? entries : new AbstractSet<Entry<K, V>>() {
            public int size() { return entries.size(); }
            public Iterator<Entry<K, V>> iterator() {
                return Views.map(entries.iterator(), e -> new AbstractMap.SimpleImmutableEntry<K, V>(e));
            }
        }, guard);
    }
    public V put(K key, V value) { return guard.write(() -> map.put(key, value)); }
    public V putIfAbsent(K key, V value) { return guard.write(() -> map.putIfAbsent(key, value)); }
    public void putAll(Map<? extends K, ? extends V> other) { guard.change(() -> map.putAll(other)); }
    public V remove(Object key) { return guard.write(() -> map.remove(key)); }
    public boolean remove(Object key, Object value) { return guard.write(() -> map.remove(key, value)); }
    public void clear() { guard.change(() -> map.clear()); }
    public V replace(K key, V value) { return guard.write(() -> map.replace(key, value)); }
    public boolean replace(K key, V old, V value) { return guard.write(() -> map.replace(key, old, value)); }
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> f) { guard.change(() -> map.replaceAll(f)); }
    public V computeIfAbsent(K key, Function<? super K, ? extends V> f) {
        return guard.write(() -> map.computeIfAbsent(key, f));
    }
    public V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        return guard.write(() -> map.computeIfPresent(key, f));
    }
    public V compute(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        return guard.write(() -> map.compute(key, f));
    }
}
