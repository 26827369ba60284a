// It exists only as the superclass of Properties.
package java.util;

public class Hashtable<K, V> extends MapView<K, V> {
    Hashtable(Map<K, V> map, Guard guard) { super(map, guard); }
    public boolean contains(Object value) { return containsValue(value); }
}
