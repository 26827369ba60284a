// Tables grow and bins are ordered as in Java 17, since programs print them.
package java.util;

import java.util.function.*;

public class HashMap<K, V> extends AbstractMap<K, V> {
    /** Java turns a longer bin into a tree, or grows the table instead while that is shorter than TREE_TABLE_MIN. */
    static final int BIN_LENGTH_MAX = 8, TREE_TABLE_MIN = 64;
    static final String TREE_ORDER = "iterating over a hash table in which more than 8 keys collide";

    private final float loadFactor;
    private HashNode<K, V>[] table;
    /** Before the table exists, its length. */
    private int threshold;
    private int count;
    /** Lookups stay right, but the order of iteration would not be Java's. */
    private boolean hasTree;
    int changes;

    public HashMap() { loadFactor = 0.75f; }
    public HashMap(int capacity) { this(capacity, 0.75f); }
    public HashMap(int capacity, float loadFactor) {
        if (capacity < 0) throw new IllegalArgumentException("Illegal initial capacity: " + capacity);
        if (!(loadFactor > 0)) throw new IllegalArgumentException("Illegal load factor: " + loadFactor);
        this.loadFactor = loadFactor;
        threshold = HashNode.tableLength(capacity);
    }
    public HashMap(Map<? extends K, ? extends V> map) { this(); storeAll(map, false); }
    public int size() { return count; }
    public V get(Object key) { HashNode<K, V> node = findEntry(key); return node == null ? null : touch(node).value; }
    public V getOrDefault(Object key, V other) {
        HashNode<K, V> node = findEntry(key);
        return node == null ? other : touch(node).value;
    }
    public V put(K key, V value) { return store(key, value, true, true); }
    public V putIfAbsent(K key, V value) { return store(key, value, false, true); }
    public void putAll(Map<? extends K, ? extends V> map) { storeAll(map, true); }
    public V remove(Object key) { HashNode<K, V> node = findEntry(key); return node == null ? null : detach(node); }
    public boolean remove(Object key, Object value) {
        HashNode<K, V> node = findEntry(key);
        if (node == null || !Objects.equals(value, node.value)) return false;
        detach(node);
        return true;
    }
    public boolean replace(K key, V expected, V value) {
        HashNode<K, V> node = findEntry(key);
        if (node == null || !Objects.equals(node.value, expected)) return false;
        touch(node).value = value;
        return true;
    }
    public void clear() {
        if (count > 0) Arrays.fill(table, null);
        count = 0;
        hasTree = false;
        changes++;
    }
    public V computeIfAbsent(K key, Function<? super K, ? extends V> f) {
        HashNode<K, V> node = findForUpdate(key);
        if (node != null && node.value != null) return touch(node).value;
        int expected = changes;
        V value = f.apply(key);
        return update(value == null ? null : node, key, value, expected);
    }
    public V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        HashNode<K, V> node = findEntry(key);
        int expected = changes;
        return node == null || node.value == null ? null : update(node, key, f.apply(key, node.value), expected);
    }
    public V compute(K key, BiFunction<? super K, ? super V, ? extends V> f) {
        HashNode<K, V> node = findForUpdate(key);
        int expected = changes;
        return update(node, key, f.apply(key, node == null ? null : node.value), expected);
    }
    public Set<Entry<K, V>> entrySet() {
        return new MapEntries<K, V>(this) {
            public Iterator<Entry<K, V>> iterator() { return new Nodes(); }
            public void forEach(Consumer<? super Entry<K, V>> action) {
                int expected = changes;
                for (HashNode<K, V> node = nodeAfter(null); node != null; node = nodeAfter(node)) action.accept(node);
                ConcurrentModificationException.check(expected, changes);
            }
        };
    }

    private class Nodes implements Iterator<Entry<K, V>> {
        HashNode<K, V> last, next = nodeAfter(null);
        int expected = changes;

        public boolean hasNext() { return next != null; }
        public Entry<K, V> next() {
            ConcurrentModificationException.check(expected, changes);
            last = AbstractCollection.present(next);
            next = nodeAfter(last);
            return last;
        }
        public void remove() {
            if (last == null) throw new IllegalStateException();
            ConcurrentModificationException.check(expected, changes);
            detach(last);
            last = null;
            expected = changes;
        }
    }

    // LinkedHashMap overrides these five.
    HashNode<K, V> touch(HashNode<K, V> node) { return node; }
    void attach(HashNode<K, V> node) { count++; changes++; }
    V detach(HashNode<K, V> node) { node.removeFrom(table); hasTree &= --count > 0; changes++; return node.value; }
    void evictEldest() {}
    /** After null comes the first. */
    HashNode<K, V> nodeAfter(HashNode<K, V> node) {
        if (hasTree) steplog.Vm.unsupported(TREE_ORDER);
        if (node != null && node.next != null) return node.next;
        if (count == 0) return null;
        for (int bin = node == null ? 0 : (node.hash & table.length - 1) + 1; bin < table.length; bin++) {
            if (table[bin] != null) return table[bin];
        }
        return null;
    }

    void allowAnyOrder() { hasTree = false; }
    HashNode<K, V> findEntry(Object key) { return HashNode.find(table, HashNode.spread(key), key); }
    void storeAll(Map<? extends K, ? extends V> map, boolean evicts) {
        int added = map.size();
        if (added == 0) return;
        if (table == null) threshold = Math.max(threshold, HashNode.tableLength((int) (added / loadFactor + 1)));
        while (table != null && added > threshold) growTable();
        for (Entry<? extends K, ? extends V> e : map.entrySet()) store(e.getKey(), e.getValue(), true, evicts);
    }
    private V store(K key, V value, boolean replaces, boolean evicts) {
        int hash = HashNode.spread(key);
        if (table == null) growTable();
        HashNode<K, V> node = HashNode.find(table, hash, key);
        if (node != null) return touch(node).value == null || replaces ? node.setValue(value) : node.value;
        node = new HashNode<K, V>(hash, key, value, null);
        if (node.appendTo(table) >= BIN_LENGTH_MAX) binOverflowed();
        attach(node);
        if (count > threshold) growTable();
        if (evicts) evictEldest();
        return null;
    }
    // Unlike put, the compute methods grow the table beforehand, insert at a bin's head, and overflow one key earlier.
    private HashNode<K, V> findForUpdate(K key) {
        if (table == null || count > threshold) growTable();
        return findEntry(key);
    }
    private V update(HashNode<K, V> node, K key, V value, int expected) {
        ConcurrentModificationException.check(expected, changes);
        if (node != null && value == null) detach(node);
        else if (node != null) touch(node).value = value;
        else if (value != null) {
            int hash = HashNode.spread(key), bin = hash & table.length - 1, length = 0;
            attach(table[bin] = new HashNode<K, V>(hash, key, value, table[bin]));
            for (node = table[bin]; node != null; node = node.next) length++;
            if (length >= BIN_LENGTH_MAX) binOverflowed();
            evictEldest();
        }
        return value;
    }
    private void binOverflowed() { if (table.length < TREE_TABLE_MIN) growTable(); else hasTree = true; }
    private void growTable() {
        HashNode<K, V>[] old = table;
        table = new HashNode[old != null ? old.length * 2 : threshold > 0 ? threshold : 16];
        threshold = old != null && old.length >= 16 && threshold > 0 ? threshold * 2
            : (int) (table.length * loadFactor);
        for (int bin = 0; old != null && bin < old.length; bin++) {
            for (HashNode<K, V> node = old[bin], next; node != null; node = next) {
                next = node.next;
                node.next = null;
                node.appendTo(table);
            }
        }
    }
}
