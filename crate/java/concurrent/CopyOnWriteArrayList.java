package java.util.concurrent;

import java.util.*;
import java.util.function.*;

/** It copies for each iteration, not for each change, with the same results. */
public class CopyOnWriteArrayList<E> extends ListView<E> {
    public CopyOnWriteArrayList() { super(new ArrayList<E>(), Guard.of(null, new Object())); }
    public CopyOnWriteArrayList(Collection<? extends E> c) { this(); addAll(c); }
    public CopyOnWriteArrayList(E[] elements) { this(Arrays.asList(elements)); }
    public E get(int index) { return index >= 0 && index < size() ? super.get(index) : snapshot().get(index); }
    public int indexOf(E o, int from) {
        int index = subList(Math.min(from, size()), size()).indexOf(o);
        return index < 0 ? -1 : from + index;
    }
    public int lastIndexOf(E o, int from) { return subList(0, Math.max(0, from + 1)).lastIndexOf(o); }
    public boolean addIfAbsent(E e) { return guard.write(() -> !contains(e) && add(e)); }
    public Iterator<E> iterator() { return snapshot().iterator(); }
    public ListIterator<E> listIterator(int index) { return snapshot().listIterator(index); }
    public Spliterator<E> spliterator() { return snapshot().spliterator(); }
    public void forEach(Consumer<? super E> action) { snapshot().forEach(action); }
    private List<E> snapshot() { return Collections.unmodifiableList(Arrays.asList((E[]) toArray())); }
}
