package java.util;

import java.util.function.*;
import java.util.stream.*;

public interface Collection<E> extends Iterable<E> {
    int size();
    boolean isEmpty();
    boolean contains(Object o);
    boolean containsAll(Collection<?> c);
    Object[] toArray();
    <T> T[] toArray(T[] array);
    boolean add(E e);
    boolean addAll(Collection<? extends E> c);
    boolean remove(Object o);
    boolean removeAll(Collection<?> c);
    boolean retainAll(Collection<?> c);
    void clear();
    default <T> T[] toArray(IntFunction<T[]> generator) { return toArray(generator.apply(0)); }
    default boolean removeIf(Predicate<? super E> filter) { return AbstractCollection.removeEach(this, filter); }
    default Spliterator<E> spliterator() { return new Traversal<E>(this, this::size); }
    default Stream<E> stream() { return StreamSupport.stream(spliterator(), false); }
}
