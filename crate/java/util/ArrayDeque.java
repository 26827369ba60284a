package java.util;

import java.util.function.*;
import steplog.Vm;

public class ArrayDeque<E> extends AbstractCollection<E> implements DequeAliases<E> {
    private final LinkedList<E> list = new LinkedList<>();

    public ArrayDeque() {}
    public ArrayDeque(int capacity) {}
    public ArrayDeque(Collection<? extends E> c) { addAll(c); }
    public int size() { return list.count; }
    public boolean add(E e) { addLast(e); return true; }
    public void addFirst(E e) { list.addFirst(Objects.requireNonNull(e)); }
    public void addLast(E e) { list.addLast(Objects.requireNonNull(e)); }
    public E getFirst() { return list.getFirst(); }
    public E getLast() { return list.getLast(); }
    public E removeFirst() { return list.removeFirst(); }
    public E removeLast() { return list.removeLast(); }
    public boolean removeIf(Predicate<? super E> filter) { return list.removeIf(filter); }
    public Iterator<E> iterator() { return cursor(0); }
    public Iterator<E> descendingIterator() { return Views.backwards(cursor(list.count)); }
    private ListIterator<E> cursor(int position) {
        return new ListCursor<E>(list, position) {
            public boolean hasNext() { check(); return super.hasNext(); }
            // Whether Java notices the change depends on where the elements are in its circular buffer.
            void check() { if (expected != list.modCount) Vm.unsupported("changing an ArrayDeque during iteration"); }
        };
    }
}
