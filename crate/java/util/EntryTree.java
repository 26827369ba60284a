package java.util;

/** A list as a binary tree that is balanced by size. Only insertion rebalances it. */
final class EntryTree<K, V> extends AbstractList<Map.Entry<K, V>> {
    private static final class Node<K, V> extends KeyValue<K, V> {
        Node<K, V> left, right;
        int size;

        Node(K key, V value) { super(key, value); }
        Node<K, V> join(Node<K, V> l, Node<K, V> r) { left = l; right = r; size = l.size + r.size + 1; return this; }
        Node<K, V> rotateLeft() { Node<K, V> top = right; return top.join(join(left, top.left), top.right); }
        Node<K, V> rotateRight() { Node<K, V> top = left; return top.join(top.left, join(top.right, right)); }
    }

    private final Node<K, V> none = new Node<>(null, null);
    private Node<K, V> root = none;

    public int size() { return root.size; }
    public Map.Entry<K, V> get(int index) { return at(root, index); }
    public Map.Entry<K, V> remove(int i) { Node<K, V> old = at(root, i); root = drop(root, i); modCount++; return old; }
    void insert(int i, K key, V value) { root = insert(root, i, new Node<>(key, value).join(none, none)); modCount++; }
    /** As Collections.binarySearch. */
    int search(Object key, Comparator<?> c) {
        int before = 0;
        for (Node<K, V> n = root; n != none; ) {
            int order = Arrays.order(c, key, n.key);
            if (order == 0) return before + n.left.size;
            if (order < 0) n = n.left; else { before += n.left.size + 1; n = n.right; }
        }
        return -before - 1;
    }
    private Node<K, V> at(Node<K, V> n, int i) {
        while (i != n.left.size) if (i < n.left.size) n = n.left; else { i -= n.left.size + 1; n = n.right; }
        return n;
    }
    private Node<K, V> insert(Node<K, V> n, int i, Node<K, V> added) {
        if (n == none) return added;
        n.size++;
        if (i <= n.left.size) {
            Node<K, V> left = n.left = insert(n.left, i, added);
            if (left.right.size > n.right.size) n.left = left.rotateLeft();
            return n.left.left.size > n.right.size ? n.rotateRight() : n;
        }
        Node<K, V> right = n.right = insert(n.right, i - n.left.size - 1, added);
        if (right.left.size > n.left.size) n.right = right.rotateRight();
        return n.right.right.size > n.left.size ? n.rotateLeft() : n;
    }
    private Node<K, V> drop(Node<K, V> n, int i) {
        if (i == n.left.size) return n.right == none ? n.left : at(n.right, 0).join(n.left, drop(n.right, 0));
        if (i < n.left.size) n.left = drop(n.left, i); else n.right = drop(n.right, i - n.left.size - 1);
        n.size--;
        return n;
    }
}
