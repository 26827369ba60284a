// It has Java 17's order of iteration.
package java.util.concurrent;

import java.util.*;
import java.util.function.*;
import steplog.Vm;

public class ConcurrentHashMap<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V> {
    /** Threads can switch in a program's equals and in its mapping functions. */
    private final Object lock = new Object();
    private HashNode<K, V>[] table;
    private int initialLength, count;
    private boolean hasTree, isUpdating;

    public ConcurrentHashMap() {}
    public ConcurrentHashMap(int capacity) { this(capacity, 0.75f, 1); }
    public ConcurrentHashMap(int capacity, float loadFactor) { this(capacity, loadFactor, 1); }
    public ConcurrentHashMap(int capacity, float loadFactor, int threads) {
        if (capacity < 0 || !(loadFactor > 0) || threads < 1) throw new IllegalArgumentException();
        initialLength = HashNode.tableLength((int) (1.0 + Math.max(capacity, threads) / loadFactor));
    }
    public ConcurrentHashMap(Map<? extends K, ? extends V> map) { initialLength = 16; putAll(map); }
    public static <K> KeySetView<K, Boolean> newKeySet() { return new ConcurrentHashMap<K, Boolean>().keySet(true); }
    public static <K> KeySetView<K, Boolean> newKeySet(int n) {
        return new ConcurrentHashMap<K, Boolean>(n).keySet(true);
    }
    public int size() { return count; }
    public boolean containsValue(Object value) { return super.containsValue(Objects.requireNonNull(value)); }
    public V getOrDefault(Object key, V other) { V value = get(key); return value == null ? other : value; }
    public V put(K key, V value) { Objects.requireNonNull(value); return update(key, old -> value, true, true); }
    public V putIfAbsent(K key, V value) {
        Objects.requireNonNull(value);
        return update(key, old -> old == null ? value : old, true, true);
    }
    public void putAll(Map<? extends K, ? extends V> map) {
        synchronized (lock) { reserve(map.size()); }
        super.putAll(map);
    }
    public V remove(Object key) { return update((K) key, old -> null, false, true); }
    public boolean remove(Object key, Object value) { synchronized (lock) { return super.remove(key, value); } }
    public V replace(K key, V value) { synchronized (lock) { return super.replace(key, value); } }
    public boolean replace(K key, V old, V value) { synchronized (lock) { return super.replace(key, old, value); } }
    public void clear() { synchronized (lock) { if (count > 0) Arrays.fill(table, null); count = 0; hasTree = false; } }
    public V computeIfAbsent(K key, Function<? super K, ? extends V> f) {
        return update(key, old -> old != null ? old : f.apply(key), true, false);
    }
    public V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        return update(key, old -> old == null ? null : f.apply(key, old), false, false);
    }
    public V compute(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        return update(key, old -> f.apply(key, old), true, false);
    }
    public void forEach(long threshold, BiConsumer<? super K, ? super V> action) { forEach(action); }
    public <U> void forEach(long threshold, BiFunction<? super K, ? super V, ? extends U> f, Consumer<? super U> use) {
        forEach((key, value) -> { U result = f.apply(key, value); if (result != null) use.accept(result); });
    }
    public KeySetView<K, V> keySet() { return new KeySetView<K, V>(this, null); }
    public KeySetView<K, V> keySet(V value) { return new KeySetView<K, V>(this, Objects.requireNonNull(value)); }
    public Set<Entry<K, V>> entrySet() {
        return new MapEntries<K, V>(this) {
            public Iterator<Entry<K, V>> iterator() { return new Nodes(); }
        };
    }

    public static class KeySetView<K, V> extends SetView<K> {
        KeySetView(Map<K, V> map, V filler) { super(new MapKeys<K, V>(map, filler), Guard.of(null, new Object())); }
        public void forEach(Consumer<? super K> action) { c.forEach(action); }
    }

    /** If the table grows meanwhile, it visits the bins that each of the original bins was split into. */
    private class Nodes implements Iterator<Entry<K, V>> {
        final int length = table == null ? 0 : table.length;
        /** Each is a bin's index plus the length of the table that it refers to. */
        final LinkedList<Integer> pending = new LinkedList<>();
        int bin;
        HashNode<K, V> last, next = after(null);

        public boolean hasNext() { return next != null; }
        public Entry<K, V> next() {
            next = after(last = AbstractCollection.present(next));
            return new KeyValue<K, V>(last.key, last.value) {
                public V setValue(V value) { put(key, value); return super.setValue(value); }
            };
        }
        public void remove() {
            if (last == null) throw new IllegalStateException();
            ConcurrentHashMap.this.remove(last.key);
            last = null;
        }
        HashNode<K, V> after(HashNode<K, V> node) {
            if (hasTree) Vm.unsupported(HashMap.TREE_ORDER);
            for (node = node == null ? null : node.next; node == null && (bin < length || !pending.isEmpty()); ) {
                int at = pending.isEmpty() ? length + bin++ : pending.pop();
                for (int n; (n = Integer.highestOneBit(at)) < table.length; at += n) pending.push(at + 2 * n);
                node = table[at - table.length];
            }
            return node;
        }
    }

    Entry<K, V> findEntry(Object key) {
        return HashNode.find(table, HashNode.spread(Objects.requireNonNull(key)), key);
    }
    private V update(K key, UnaryOperator<V> change, boolean mayInsert, boolean returnsOld) {
        int hash = HashNode.spread(Objects.requireNonNull(key)), depth = 0;
        synchronized (lock) {
            // Java throws, or corrupts the map, if the keys share a bin.
            if (isUpdating) Vm.unsupported("changing a ConcurrentHashMap inside its own mapping function");
            if (table == null && !mayInsert) return null;
            if (table == null) table = new HashNode[initialLength > 0 ? initialLength : 16];
            HashNode<K, V> node = HashNode.find(table, hash, key);
            for (HashNode<K, V> n = table[hash & table.length - 1]; n != null; n = n == node ? null : n.next) depth++;
            V old = node == null ? null : node.value, value;
            isUpdating = true;
            try { value = change.apply(old); } finally { isUpdating = false; }
            if (node == null && value != null) { new HashNode<K, V>(hash, key, value, null).appendTo(table); count++; }
            else if (value != null) node.value = value;
            else if (node != null) { node.removeFrom(table); hasTree &= --count > 0; }
            if (mayInsert && depth >= HashMap.BIN_LENGTH_MAX) {
                if (table.length < HashMap.TREE_TABLE_MIN) reserve(table.length * 2); else hasTree = true;
            }
            while (count >= table.length - table.length / 4) growTable();
            return returnsOld ? old : value;
        }
    }
    private void reserve(int size) {
        int wanted = HashNode.tableLength(size + size / 2 + 1);
        if (table == null) table = new HashNode[Math.max(initialLength, wanted)];
        while (wanted > table.length - table.length / 4) growTable();
    }
    /** A bin's last nodes that stay together are reused. Copies of the others go before them, in reverse order. */
    private void growTable() {
        HashNode<K, V>[] grown = new HashNode[table.length * 2];
        int mask = grown.length - 1;
        for (HashNode<K, V> head : table) {
            HashNode<K, V> tail = head;
            for (HashNode<K, V> n = head; n != null; n = n.next) if ((n.hash & mask) != (tail.hash & mask)) tail = n;
            if (tail != null) grown[tail.hash & mask] = tail;
            for (HashNode<K, V> n = head; n != tail; n = n.next) {
                grown[n.hash & mask] = new HashNode<K, V>(n.hash, n.key, n.value, grown[n.hash & mask]);
            }
        }
        table = grown;
    }
}
