package java.util;

import java.util.function.*;

public final class Collections {
    private static final List<Object> NO_ELEMENTS = new Copies<Object>(0, null, "");
    private static final Set<Object> NO_MEMBERS = setOf(NO_ELEMENTS);
    private static final Map<Object, Object> NO_ENTRIES = mapOf(Collections.<Map.Entry<Object, Object>>emptySet());

    private Collections() {}
    public static <T> List<T> emptyList() { return (List<T>) NO_ELEMENTS; }
    public static <T> Set<T> emptySet() { return (Set<T>) NO_MEMBERS; }
    public static <K, V> Map<K, V> emptyMap() { return (Map<K, V>) NO_ENTRIES; }
    public static <T> Iterator<T> emptyIterator() { return Collections.<T>emptyList().iterator(); }
    public static <T> List<T> singletonList(T e) {
        return new Copies<T>(1, e, ", Size: 1") {
            public boolean removeIf(Predicate<? super T> filter) { throw new UnsupportedOperationException(); }
            public boolean removeAll(Collection<?> c) { return removeEach(this, c::contains); }
            public boolean retainAll(Collection<?> c) { return removeEach(this, kept -> !c.contains(kept)); }
            public void sort(Comparator<? super T> c) {}
        };
    }
    public static <T> Set<T> singleton(T e) { return setOf(singletonList(e)); }
    public static <K, V> Map<K, V> singletonMap(K key, V value) {
        return mapOf(Collections.<Map.Entry<K, V>>singleton(new AbstractMap.SimpleImmutableEntry<K, V>(key, value)));
    }
    public static <T> List<T> nCopies(int count, T e) {
        if (count < 0) throw new IllegalArgumentException("List length = " + count);
        return new Copies<T>(count, e, ", Size: " + count);
    }
    public static <T> Collection<T> unmodifiableCollection(Collection<? extends T> c) {
        return new CollectionView<T>(c, Guard.UNMODIFIABLE);
    }
    public static <T> List<T> unmodifiableList(List<? extends T> c) { return new ListView<T>(c, Guard.UNMODIFIABLE); }
    public static <T> Set<T> unmodifiableSet(Set<? extends T> c) { return new SetView<T>(c, Guard.UNMODIFIABLE); }
    public static <K, V> Map<K, V> unmodifiableMap(Map<? extends K, ? extends V> map) {
        return new MapView<K, V>(map, Guard.UNMODIFIABLE);
    }
    public static <T> Collection<T> synchronizedCollection(Collection<T> c) { return new CollectionView<T>(c, null); }
    public static <T> List<T> synchronizedList(List<T> list) { return new ListView<T>(list, null); }
    public static <T> Set<T> synchronizedSet(Set<T> set) { return new SetView<T>(set, null); }
    public static <K, V> Map<K, V> synchronizedMap(Map<K, V> map) { return new MapView<K, V>(map, null); }
    public static <E> Set<E> newSetFromMap(Map<E, Boolean> map) {
        if (!map.isEmpty()) throw new IllegalArgumentException("Map is non-empty");
        return new MapKeys<E, Boolean>(map, true);
    }

    public static <T extends Comparable<? super T>> void sort(List<T> list) { list.sort(null); }
    public static <T> void sort(List<T> list, Comparator<? super T> c) { list.sort(c); }
    public static <T> Comparator<T> reverseOrder() { return reverseOrder(null); }
    public static <T> Comparator<T> reverseOrder(Comparator<T> c) { return (a, b) -> Arrays.order(c, b, a); }
    public static void swap(List<?> list, int i, int j) {
        List<Object> elements = (List<Object>) list;
        elements.set(i, elements.set(j, elements.get(i)));
    }
    public static void reverse(List<?> list) { for (int i = 0, j = list.size() - 1; i < j; ) swap(list, i++, j--); }
    public static void shuffle(List<?> list) { shuffle(list, new Random()); }
    public static void shuffle(List<?> list, Random random) {
        for (int i = list.size(); i > 1; i--) swap(list, i - 1, random.nextInt(i));
    }
    public static <T extends Object & Comparable<? super T>> T min(Collection<? extends T> c) {
        return best(c, null, -1);
    }
    public static <T extends Object & Comparable<? super T>> T max(Collection<? extends T> c) {
        return best(c, null, 1);
    }
    public static <T> T min(Collection<? extends T> c, Comparator<? super T> order) { return best(c, order, -1); }
    public static <T> T max(Collection<? extends T> c, Comparator<? super T> order) { return best(c, order, 1); }
    public static <T> boolean addAll(Collection<? super T> c, T... elements) {
        boolean changed = false;
        for (T e : elements) changed |= c.add(e);
        return changed;
    }

    private static <T> T best(Collection<? extends T> c, Comparator<?> order, long sign) {
        Iterator<? extends T> i = c.iterator();
        T best = i.next();
        while (i.hasNext()) { T e = i.next(); if (sign * Arrays.order(order, e, best) > 0) best = e; }
        return best;
    }
    private static <T> Set<T> setOf(List<T> list) {
        return new AbstractSet<T>() {
            public int size() { return list.size(); }
            public Iterator<T> iterator() { return list.iterator(); }
            public boolean removeIf(Predicate<? super T> filter) { return list.removeIf(filter); }
            public boolean removeAll(Collection<?> c) { return list.removeAll(c); }
            public boolean retainAll(Collection<?> c) { return list.retainAll(c); }
        };
    }
    private static <K, V> Map<K, V> mapOf(Set<Map.Entry<K, V>> entries) {
        return new AbstractMap<K, V>() {
            public Set<Map.Entry<K, V>> entrySet() { return entries; }
            // These throw even if they would change nothing.
            public V putIfAbsent(K key, V value) { return refuse(); }
            public boolean remove(Object key, Object value) { throw new UnsupportedOperationException(); }
            public V replace(K key, V value) { return refuse(); }
            public boolean replace(K key, V old, V value) { throw new UnsupportedOperationException(); }
            public V computeIfAbsent(K key, Function<? super K, ? extends V> f) { return refuse(); }
            public V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends V> f) { return refuse(); }
            public V compute(K key, BiFunction<? super K, ? super V, ? extends V> f) { return refuse(); }
            private V refuse() { throw new UnsupportedOperationException(); }
        };
    }

    private static class Copies<T> extends AbstractList<T> {
        private final int count;
        private final T element;
        private final String sizeText;

        Copies(int count, T e, String sizeText) { this.count = count; element = e; this.sizeText = sizeText; }
        public int size() { return count; }
        public T get(int index) {
            if (index < 0 || index >= count) throw new IndexOutOfBoundsException("Index: " + index + sizeText);
            return element;
        }
    }
    public static <T> int binarySearch(List<? extends Comparable<? super T>> list, T key) {
        return Arrays.search(list.size(), list::get, key, null);
    }
    public static <T> int binarySearch(List<? extends T> list, T key, Comparator<? super T> c) {
        return Arrays.search(list.size(), list::get, key, c);
    }
    public static int frequency(Collection<?> c, Object e) {
        return (int) c.stream().filter(it -> Objects.equals(e, it)).count();
    }
}
