package java.util;

import java.util.function.*;

public class PriorityQueue<E> extends AbstractQueue<E> {
    private final ArrayList<E> heap = new ArrayList<>();
    private final Comparator<? super E> comparator;

    public PriorityQueue() { this(1, null); }
    public PriorityQueue(int capacity) { this(capacity, null); }
    public PriorityQueue(Comparator<? super E> comparator) { this(1, comparator); }
    public PriorityQueue(int capacity, Comparator<? super E> comparator) {
        if (capacity < 1) throw new IllegalArgumentException();
        this.comparator = comparator;
    }
    public PriorityQueue(PriorityQueue<? extends E> c) { this((Collection<? extends E>) c); }
    public PriorityQueue(SortedSet<? extends E> c) { this((Collection<? extends E>) c); }
    public PriorityQueue(Collection<? extends E> c) {
        Object order = c instanceof SortedSet<?> s ? s.comparator() : null;
        comparator = (Comparator<? super E>) (c instanceof PriorityQueue<?> q ? q.comparator : order);
        for (E e : c) heap.add(Objects.requireNonNull(e));
        heapify();
    }
    public Comparator<? super E> comparator() { return comparator; }
    public int size() { return heap.count; }
    public void clear() { heap.clear(); }
    public E peek() { return isEmpty() ? null : heap.get(0); }
    public E poll() { E first = peek(); if (first != null) removeAt(0); return first; }
    public boolean offer(E e) {
        Objects.requireNonNull(comparator == null ? (Comparable<?>) e : e);
        heap.add(e);
        siftUp(heap.count - 1, e);
        return true;
    }
    public boolean remove(Object o) { int index = heap.indexOf(o); if (index >= 0) removeAt(index); return index >= 0; }
    public boolean removeIf(Predicate<? super E> filter) { return heap.removeIf(filter) && heapify(); }
    public void forEach(Consumer<? super E> action) { heap.forEach(action); }
    public Iterator<E> iterator() {
        return new Iterator<E>() {
            /** Elements that a removal moved behind the cursor. They come last. */
            final LinkedList<E> skipped = new LinkedList<>();
            int index, expected = heap.modCount;
            E last;
            boolean wasSkipped;

            public boolean hasNext() { return index < heap.count || !skipped.isEmpty(); }
            public E next() {
                ConcurrentModificationException.check(expected, heap.modCount);
                wasSkipped = index >= heap.count;
                return last = wasSkipped ? skipped.remove() : heap.get(index++);
            }
            public void remove() {
                ConcurrentModificationException.check(expected, heap.modCount);
                if (last == null) throw new IllegalStateException();
                int at = wasSkipped ? 0 : index - 1;
                while (heap.get(at) != last) at++;
                E moved = removeAt(at);
                if (!wasSkipped && moved == null) index--;
                if (!wasSkipped && moved != null) skipped.add(moved);
                last = null;
                expected = heap.modCount;
            }
        };
    }

    private boolean heapify() { for (int i = heap.count / 2 - 1; i >= 0; i--) siftDown(i, heap.get(i)); return true; }
    /** The last element fills the gap. Returns it if it ends before the gap. */
    private E removeAt(int index) {
        E last = heap.remove(heap.count - 1);
        return index < heap.count && siftDown(index, last) == index && siftUp(index, last) < index ? last : null;
    }
    private int siftUp(int at, E e) {
        for (; at > 0 && Arrays.order(comparator, e, heap.get((at - 1) / 2)) < 0; at = (at - 1) / 2) {
            heap.set(at, heap.get((at - 1) / 2));
        }
        heap.set(at, e);
        return at;
    }
    private int siftDown(int at, E e) {
        Object[] a = heap.items;
        for (int child, base = heap.start, end = base + heap.count; (child = base + 2 * at + 1) < end; ) {
            if (child + 1 < end && Arrays.order(comparator, a[child], a[child + 1]) > 0) child++;
            if (Arrays.order(comparator, e, a[child]) <= 0) break;
            a[base + at] = a[child];
            at = child - base;
        }
        heap.set(at, e);
        return at;
    }
}
