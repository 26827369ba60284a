package java.util;

import java.util.function.*;

class CollectionView<E> implements Collection<E> {
    final Collection<E> c;
    final Guard guard;

    CollectionView(Collection<? extends E> c, Guard guard) {
        this.c = (Collection<E>) Objects.requireNonNull(c);
        this.guard = Guard.of(guard, this);
    }
    public int size() { return guard.read(() -> c.size()); }
    public boolean isEmpty() { return size() == 0; }
    public boolean contains(Object o) { return guard.read(() -> c.contains(guard.key(o))); }
    public boolean containsAll(Collection<?> other) { return guard.read(() -> c.containsAll(other)); }
    public Object[] toArray() { return guard.read(() -> c.toArray()); }
    public <T> T[] toArray(T[] array) { return guard.read(() -> c.toArray(array)); }
    public String toString() { return guard.read(() -> c.toString()); }
    public void forEach(Consumer<? super E> action) { guard.visit(() -> c.forEach(action)); }
    public Iterator<E> iterator() { return guard.lock != null ? c.iterator() : Views.map(c.iterator(), e -> e, null); }
    public Spliterator<E> spliterator() { return c.spliterator(); }
    public boolean add(E e) { return guard.write(() -> c.add(e)); }
    public boolean addAll(Collection<? extends E> other) { return guard.write(() -> c.addAll(other)); }
    public boolean remove(Object o) { return guard.write(() -> c.remove(o)); }
    public boolean removeAll(Collection<?> other) { return guard.write(() -> c.removeAll(other)); }
    public boolean retainAll(Collection<?> other) { return guard.write(() -> c.retainAll(other)); }
    public boolean removeIf(Predicate<? super E> filter) { return guard.write(() -> c.removeIf(filter)); }
    public void clear() { guard.change(() -> c.clear()); }
}
