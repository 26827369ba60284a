// Threads can switch in a program's comparator, so a search excludes changes.
package java.util.concurrent;

import java.util.*;

public class ConcurrentSkipListSet<E> extends TreeKeys<E, Boolean> {
    private ConcurrentSkipListSet(NavigableMap<E, Boolean> map, boolean filler) { super(map, filler); }
    public ConcurrentSkipListSet() { this(new TreeMap<E, Boolean>(), true); }
    public ConcurrentSkipListSet(Comparator<? super E> comparator) { this(new TreeMap<E, Boolean>(comparator), true); }
    public ConcurrentSkipListSet(Collection<? extends E> c) { this(); addAll(c); }
    public ConcurrentSkipListSet(SortedSet<E> set) { this(set.comparator()); addAll(set); }
    public boolean add(E e) { synchronized (TreeKeys.class) { return super.add(e); } }
    public boolean remove(Object e) { synchronized (TreeKeys.class) { return super.remove(e); } }
    public boolean contains(Object e) { synchronized (TreeKeys.class) { return super.contains(e); } }
    public void clear() { synchronized (TreeKeys.class) { super.clear(); } }
    public E pollFirst() { synchronized (TreeKeys.class) { return super.pollFirst(); } }
    public E lower(E e) { synchronized (TreeKeys.class) { return super.lower(e); } }
    public E floor(E e) { synchronized (TreeKeys.class) { return super.floor(e); } }
    public E ceiling(E e) { synchronized (TreeKeys.class) { return super.ceiling(e); } }
    public E higher(E e) { synchronized (TreeKeys.class) { return super.higher(e); } }
    /** It continues after its last element, whatever has changed since. */
    public Iterator<E> iterator() {
        return new Iterator<E>() {
            E next = isEmpty() ? null : first(), last;

            public boolean hasNext() { return next != null; }
            public E next() {
                if (next == null) throw new NoSuchElementException();
                next = higher(last = next);
                return last;
            }
            public void remove() {
                if (last == null) throw new IllegalStateException();
                ConcurrentSkipListSet.this.remove(last);
                last = null;
            }
        };
    }
    public void forEach(java.util.function.Consumer<? super E> action) { iterator().forEachRemaining(action); }
    NavigableSet<E> keys(NavigableMap<E, Boolean> part) { return new ConcurrentSkipListSet<E>(part, true); }
}
