package java.util.concurrent;

import java.util.*;
import java.util.function.Predicate;

public class CopyOnWriteArraySet<E> extends AbstractSet<E> {
    private final CopyOnWriteArrayList<E> list = new CopyOnWriteArrayList<>();

    public CopyOnWriteArraySet() {}
    public CopyOnWriteArraySet(Collection<? extends E> c) { addAll(c); }
    public int size() { return list.size(); }
    public Iterator<E> iterator() { return list.iterator(); }
    public boolean add(E e) { return list.addIfAbsent(e); }
    public boolean remove(Object e) { return list.remove(e); }
    public boolean removeIf(Predicate<? super E> test) { return list.removeIf(test); }
    public boolean removeAll(Collection<?> c) { return list.removeAll(c); }
    public boolean retainAll(Collection<?> c) { return list.retainAll(c); }
    public void clear() { list.clear(); }
}
