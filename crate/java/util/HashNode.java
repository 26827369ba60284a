package java.util;

class HashNode<K, V> extends KeyValue<K, V> {
    final int hash;
    /** In its bin, and in a LinkedHashMap's order. */
    HashNode<K, V> next, before, after;

    HashNode(int hash, K key, V value, HashNode<K, V> next) { super(key, value); this.hash = hash; this.next = next; }

    static int spread(Object key) { int hash = key == null ? 0 : key.hashCode(); return hash ^ hash >>> 16; }
    static int tableLength(int wanted) { int n = 1; while (n < wanted && n < 1 << 30) n *= 2; return n; }
    static <K, V> HashNode<K, V> find(HashNode<K, V>[] table, int hash, Object key) {
        HashNode<K, V> node = table == null ? null : table[hash & table.length - 1];
        while (node != null && (node.hash != hash || !Objects.equals(key, node.key))) node = node.next;
        return node;
    }
    /** Returns how many nodes the bin had. */
    int appendTo(HashNode<K, V>[] table) {
        int bin = hash & table.length - 1, length = 1;
        HashNode<K, V> last = table[bin];
        if (last == null) { table[bin] = this; return 0; }
        for (; last.next != null; length++) last = last.next;
        last.next = this;
        return length;
    }
    /** It keeps its successor, for the iterators that are at it. */
    void removeFrom(HashNode<K, V>[] table) {
        int bin = hash & table.length - 1;
        if (table[bin] == this) table[bin] = next;
        for (HashNode<K, V> node = table[bin]; node != null; node = node.next) if (node.next == this) node.next = next;
    }
}
