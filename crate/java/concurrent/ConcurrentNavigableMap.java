package java.util.concurrent;

import java.util.NavigableMap;

public interface ConcurrentNavigableMap<K, V> extends ConcurrentMap<K, V>, NavigableMap<K, V> {
    ConcurrentNavigableMap<K, V> descendingMap();
    ConcurrentNavigableMap<K, V> headMap(K to, boolean with);
    ConcurrentNavigableMap<K, V> tailMap(K from, boolean with);
    ConcurrentNavigableMap<K, V> subMap(K from, boolean withFrom, K to, boolean withTo);
    default ConcurrentNavigableMap<K, V> headMap(K to) { return headMap(to, false); }
    default ConcurrentNavigableMap<K, V> tailMap(K from) { return tailMap(from, true); }
    default ConcurrentNavigableMap<K, V> subMap(K from, K to) { return subMap(from, true, to, false); }
}
