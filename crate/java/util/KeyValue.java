package java.util;

class KeyValue<K, V> implements Map.Entry<K, V> {
    final K key;
    V value;

    KeyValue(K key, V value) { this.key = key; this.value = value; }
    public K getKey() { return key; }
    public V getValue() { return value; }
    public V setValue(V value) { V old = this.value; this.value = value; return old; }
    public boolean equals(Object o) {
        return o instanceof Map.Entry<?, ?> e && Objects.equals(key, e.getKey()) && Objects.equals(value, e.getValue());
    }
    public int hashCode() { return Objects.hashCode(key) ^ Objects.hashCode(value); }
    public String toString() { return key + "=" + value; }
}
