package java.util;

public class HashSet<E> extends MapKeys<E, Boolean> {
    HashSet(HashMap<E, Boolean> map, boolean filler) { super(map, filler); }
    public HashSet() { this(new HashMap<E, Boolean>(), true); }
    public HashSet(int capacity) { this(capacity, 0.75f); }
    public HashSet(int capacity, float loadFactor) { this(new HashMap<E, Boolean>(capacity, loadFactor), true); }
    public HashSet(Collection<? extends E> c) { this(Math.max((int) (c.size() / 0.75f) + 1, 16)); addAll(c); }
}
