package java.util;

import java.util.function.*;

/** The keys of a map. With a value for new keys, it is a set that is stored in the map. */
class MapKeys<K, V> extends AbstractSet<K> {
    final Map<K, V> backing;
    final V filler;

    MapKeys(Map<K, V> backing, V filler) { this.backing = backing; this.filler = filler; }
    public int size() { return backing.size(); }
    public boolean contains(Object o) { return backing.containsKey(o); }
    public boolean add(K key) { return filler == null ? super.add(key) : backing.put(key, filler) == null; }
    public boolean remove(Object o) {
        boolean isPresent = filler == null && backing.containsKey(o);
        return backing.remove(o) != null || isPresent;
    }
    public void clear() { backing.clear(); }
    public Iterator<K> iterator() { return Views.map(backing.entrySet().iterator(), e -> e.getKey()); }
    public void forEach(Consumer<? super K> action) {
        if (filler == null) backing.entrySet().forEach(e -> action.accept(e.getKey()));
        else iterator().forEachRemaining(action);
    }
}
