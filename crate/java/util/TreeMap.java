// Sorted maps and sets are stored as a sorted list of entries, which is an EntryTree.
package java.util;

public class TreeMap<K, V> extends TreeRange<K, V> {
    public TreeMap() { super(new EntryTree<>(), null); }
    public TreeMap(Comparator<? super K> comparator) { super(new EntryTree<>(), comparator); }
    public TreeMap(Map<? extends K, ? extends V> map) { this(); putAll(map); }
    public TreeMap(SortedMap<K, ? extends V> map) { this(map.comparator()); putAll(map); }
}
