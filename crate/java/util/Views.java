// Unmodifiable and synchronized views, and the immutable collections, which are views of a private copy.
package java.util;

import java.util.function.*;

final class Views {
    static <E> List<E> listOf(Object... elements) {
        for (Object e : elements) Objects.requireNonNull(e);
        int size = elements.length;
        List<Object> list = Arrays.asList(Arrays.copyOf(elements, size));
        return new ListView<E>((List<E>) list, Guard.IMMUTABLE) {
            public E get(int index) {
                if (index >= 0 && index < size || size != 1 && size != 2) return (E) list.get(index);
                throw new IndexOutOfBoundsException("Index: " + index + " Size: " + size);
            }
        };
    }
    // Java's order of these sets and maps changes with each run. Ours is that of hashing, so that no program comes to
    // rely on the order of the arguments.
    static <E> Set<E> setOf(Object... elements) {
        HashSet<E> hashed = new HashSet<>();
        for (Object e : elements) {
            if (!hashed.add((E) Objects.requireNonNull(e))) {
                throw new IllegalArgumentException("duplicate element: " + e);
            }
        }
        ((HashMap<E, Boolean>) hashed.backing).allowAnyOrder();
        return new SetView<E>(hashed, Guard.IMMUTABLE);
    }
    static <K, V> Map<K, V> mapOf(Object... pairs) {
        HashMap<K, V> map = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            V old = map.put((K) Objects.requireNonNull(pairs[i]), (V) Objects.requireNonNull(pairs[i + 1]));
            if (old != null) throw new IllegalArgumentException("duplicate key: " + pairs[i]);
        }
        map.allowAnyOrder();
        return new MapView<K, V>(map, Guard.IMMUTABLE);
    }
    static <K, V> Map<K, V> mapOfEntries(Collection<? extends Map.Entry<?, ?>> entries) {
        ArrayList<Object> pairs = new ArrayList<>();
        for (Map.Entry<?, ?> e : entries) { pairs.add(e.getKey()); pairs.add(e.getValue()); }
        return mapOf(pairs.toArray());
    }
    static <A, B> Iterator<B> map(Iterator<A> source, Function<A, B> f) {
        return new Iterator<B>() {
            public boolean hasNext() { return source.hasNext(); }
            public B next() { return f.apply(source.next()); }
            public void remove() { source.remove(); }
        };
    }
    /** Its `remove` fails with the message. */
    static <A, B> Iterator<B> map(Iterator<A> source, Function<A, B> f, String message) {
        return new Iterator<B>() {
            public boolean hasNext() { return source.hasNext(); }
            public B next() { return f.apply(source.next()); }
            public void remove() { throw new UnsupportedOperationException(message); }
        };
    }
    static <E> Iterator<E> backwards(ListIterator<E> source) {
        return new Iterator<E>() {
            public boolean hasNext() { return source.hasPrevious(); }
            public E next() { return source.previous(); }
            public void remove() { source.remove(); }
        };
    }
}
