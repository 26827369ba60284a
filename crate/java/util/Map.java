package java.util;

import java.util.function.*;

public interface Map<K, V> {
    int size();
    boolean isEmpty();
    boolean containsKey(Object key);
    boolean containsValue(Object value);
    V get(Object key);
    V put(K key, V value);
    V remove(Object key);
    void putAll(Map<? extends K, ? extends V> map);
    void clear();
    Set<K> keySet();
    Collection<V> values();
    Set<Entry<K, V>> entrySet();

    interface Entry<K, V> {
        K getKey();
        V getValue();
        V setValue(V value);
        static <K extends Comparable<? super K>, V> Comparator<Entry<K, V>> comparingByKey() {
            return (a, b) -> a.getKey().compareTo(b.getKey());
        }
        static <K, V extends Comparable<? super V>> Comparator<Entry<K, V>> comparingByValue() {
            return (a, b) -> a.getValue().compareTo(b.getValue());
        }
        static <K, V> Comparator<Entry<K, V>> comparingByKey(Comparator<? super K> c) {
            return (a, b) -> c.compare(a.getKey(), b.getKey());
        }
        static <K, V> Comparator<Entry<K, V>> comparingByValue(Comparator<? super V> c) {
            return (a, b) -> c.compare(a.getValue(), b.getValue());
        }
    }

    default V getOrDefault(Object key, V other) { V v = get(key); return v != null || containsKey(key) ? v : other; }
    default void forEach(BiConsumer<? super K, ? super V> action) {
        entrySet().forEach(e -> action.accept(e.getKey(), e.getValue()));
    }
    default void replaceAll(BiFunction<? super K, ? super V, ? extends V> f) {
        entrySet().forEach(e -> e.setValue(f.apply(e.getKey(), e.getValue())));
    }
    default V putIfAbsent(K key, V value) { V old = get(key); return old != null ? old : put(key, value); }
    default boolean remove(Object key, Object value) {
        boolean matches = AbstractMap.maps(this, key, value);
        if (matches) remove(key);
        return matches;
    }
    default V replace(K key, V value) { return containsKey(key) ? put(key, value) : null; }
    default boolean replace(K key, V expected, V value) {
        boolean matches = AbstractMap.maps(this, key, expected);
        if (matches) put(key, value);
        return matches;
    }
    default V computeIfAbsent(K key, Function<? super K, ? extends V> f) {
        V value = get(key);
        if (value == null && (value = f.apply(key)) != null) put(key, value);
        return value;
    }
    default V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        return get(key) == null ? null : compute(key, f);
    }
    default V compute(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        V value = f.apply(key, get(key));
        if (value == null) remove(key); else put(key, value);
        return value;
    }
    default V merge(K key, V value, BiFunction<? super V, ? super V, ? extends V> f) {
        Objects.requireNonNull(value);
        return compute(key, (k, old) -> old == null ? value : f.apply(old, value));
    }
    static <K, V> Entry<K, V> entry(K key, V value) {
        return new AbstractMap.SimpleImmutableEntry<K, V>(Objects.requireNonNull(key), Objects.requireNonNull(value));
    }
    static <K, V> Map<K, V> copyOf(Map<? extends K, ? extends V> map) { return Views.mapOfEntries(map.entrySet()); }
    static <K, V> Map<K, V> ofEntries(Entry<? extends K, ? extends V>... entries) {
        return Views.mapOfEntries(Arrays.asList(entries));
    }
    static <K, V> Map<K, V> of() { return Views.mapOf(); }
    static <K, V> Map<K, V> of(K a, V b) { return Views.mapOf(a, b); }
    static <K, V> Map<K, V> of(K a, V b, K c, V d) { return Views.mapOf(a, b, c, d); }
    static <K, V> Map<K, V> of(K a, V b, K c, V d, K e, V f) { return Views.mapOf(a, b, c, d, e, f); }
    static <K, V> Map<K, V> of(K a, V b, K c, V d, K e, V f, K g, V h) { return Views.mapOf(a, b, c, d, e, f, g, h); }
    static <K, V> Map<K, V> of(K a, V b, K c, V d, K e, V f, K g, V h, K i, V j) {
        return Views.mapOf(a, b, c, d, e, f, g, h, i, j);
    }
    static <K, V> Map<K, V> of(K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l) {
        return Views.mapOf(a, b, c, d, e, f, g, h, i, j, k, l);
    }
    static <K, V> Map<K, V> of(K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l, K m, V n) {
        return Views.mapOf(a, b, c, d, e, f, g, h, i, j, k, l, m, n);
    }
    static <K, V> Map<K, V> of(K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l, K m, V n, K o, V p) {
        return Views.mapOf(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p);
    }
    static <K, V> Map<K, V> of(
            K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l, K m, V n, K o, V p, K q, V r) {
        return Views.mapOf(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r);
    }
    static <K, V> Map<K, V> of(
            K a, V b, K c, V d, K e, V f, K g, V h, K i, V j, K k, V l, K m, V n, K o, V p, K q, V r, K s, V t) {
        return Views.mapOf(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t);
    }
}
