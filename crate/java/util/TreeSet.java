package java.util;

public class TreeSet<E> extends TreeKeys<E, Boolean> {
    TreeSet(NavigableMap<E, Boolean> map, boolean filler) { super(map, filler); }
    public TreeSet() { this(new TreeMap<E, Boolean>(), true); }
    public TreeSet(Comparator<? super E> comparator) { this(new TreeMap<E, Boolean>(comparator), true); }
    public TreeSet(Collection<? extends E> c) { this(); addAll(c); }
    public TreeSet(SortedSet<E> set) { this(set.comparator()); addAll(set); }
}
