package java.util.concurrent;

import java.util.*;

public class ConcurrentSkipListSet<E> extends TreeKeys<E, Boolean> {
    private ConcurrentSkipListSet(NavigableMap<E, Boolean> map, boolean filler) { super(map, filler); }
    public ConcurrentSkipListSet() { this(new ConcurrentSkipListMap<E, Boolean>(), true); }
    public ConcurrentSkipListSet(Comparator<? super E> c) { this(new ConcurrentSkipListMap<E, Boolean>(c), true); }
    public ConcurrentSkipListSet(Collection<? extends E> c) { this(); addAll(c); }
    public ConcurrentSkipListSet(SortedSet<E> set) { this(set.comparator()); addAll(set); }
    public boolean remove(Object e) { return map.remove(e) != null; }
    NavigableSet<E> keys(NavigableMap<E, Boolean> part) { return new ConcurrentSkipListSet<E>(part, true); }
}
