package java.util;

public class LinkedHashMap<K, V> extends HashMap<K, V> {
    private HashNode<K, V> eldest, youngest;
    private boolean accessOrder;

    public LinkedHashMap() {}
    public LinkedHashMap(int capacity) { super(capacity); }
    public LinkedHashMap(int capacity, float loadFactor) { super(capacity, loadFactor); }
    public LinkedHashMap(int capacity, float loadFactor, boolean accessOrder) {
        super(capacity, loadFactor);
        this.accessOrder = accessOrder;
    }
    public LinkedHashMap(Map<? extends K, ? extends V> map) { storeAll(map, false); }
    public void clear() { super.clear(); eldest = youngest = null; }
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) { return false; }

    HashNode<K, V> touch(HashNode<K, V> node) {
        if (accessOrder && node != youngest) { unlink(node); link(node); changes++; }
        return node;
    }
    void attach(HashNode<K, V> node) { super.attach(node); link(node); }
    V detach(HashNode<K, V> node) { unlink(node); return super.detach(node); }
    void evictEldest() { HashNode<K, V> node = eldest; if (removeEldestEntry(node)) super.remove(node.key); }
    HashNode<K, V> nodeAfter(HashNode<K, V> node) { return node == null ? eldest : node.after; }
    private void link(HashNode<K, V> node) {
        if (youngest == null) eldest = node; else youngest.after = node;
        node.before = youngest;
        youngest = node;
    }
    private void unlink(HashNode<K, V> node) {
        if (node.before == null) eldest = node.after; else node.before.after = node.after;
        if (node.after == null) youngest = node.before; else node.after.before = node.before;
        node.after = null;
    }
}
