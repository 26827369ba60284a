// Lists and deques, all stored in an array that can grow at both ends.
package java.util;

import java.util.function.*;
import steplog.Vm;

abstract class ArrayStore<E> extends AbstractList<E> {
    Object[] items = {};
    int start, count;

    public int size() { return count; }
    public E get(int index) { return (E) items[slot(index)]; }
    public E set(int index, E e) { E old = (E) items[slot(index)]; items[start + index] = e; return old; }
    public boolean add(E e) { int at = openGap(count, 1); items[at] = e; return true; }
    public void add(int index, E e) { checkPosition(index); int at = openGap(index, 1); items[at] = e; }
    public boolean addAll(Collection<? extends E> c) { return insertAll(count, c.toArray()); }
    public boolean addAll(int index, Collection<? extends E> c) {
        checkPosition(index);
        return insertAll(index, c.toArray());
    }
    public E remove(int index) { E old = (E) items[slot(index)]; removeRange(index, index + 1); return old; }
    public boolean contains(Object o) { return indexOf(o) >= 0; }
    public Object[] toArray() { return Arrays.copyOfRange(items, start, start + count); }
    public boolean removeIf(Predicate<? super E> filter) {
        Object[] kept = new Object[count];
        int length = 0, expected = modCount;
        for (Object e : toArray()) if (!filter.test((E) e)) kept[length++] = e;
        ConcurrentModificationException.check(expected, modCount);
        if (length == count) return false;
        items = kept;
        start = 0;
        count = length;
        modCount++;
        return true;
    }
    protected void removeRange(int from, int to) {
        int removed = to - from, freed = from == 0 ? start : start + count - removed;
        if (from == 0) start += removed; else Vm.arraycopy(items, start + to, items, start + from, count - to);
        for (int i = 0; i < removed; i++) items[freed + i] = null;
        count -= removed;
        modCount++;
    }

    private int slot(int index) { if (index < 0 || index >= count) rejectIndex(index); return start + index; }
    void rejectIndex(int index) { Objects.checkIndex(index, count); }
    boolean insertAll(int index, Object[] added) {
        int at = openGap(index, added.length);
        Vm.arraycopy(added, 0, items, at, added.length);
        return added.length > 0;
    }
    /** Returns the gap's position in `items`, which it may replace. */
    private int openGap(int index, int length) {
        boolean atFront = index == 0 && count > 0;
        if (atFront ? start < length : start + count + length > items.length) {
            int front = atFront ? count / 2 + length : Math.min(start, count / 2);
            Object[] grown = new Object[front + count + count / 2 + length + 4];
            Vm.arraycopy(items, start, grown, front, count);
            items = grown;
            start = front;
        }
        if (atFront) start -= length;
        else if (index < count) Vm.arraycopy(items, start + index, items, start + index + length, count - index);
        count += length;
        modCount++;
        return start + index;
    }
}

public class ArrayList<E> extends ArrayStore<E> implements Cloneable {
    public ArrayList() {}
    public ArrayList(int size) { if (size < 0) throw new IllegalArgumentException("Illegal Capacity: " + size); }
    public ArrayList(Collection<? extends E> c) { insertAll(0, c.toArray()); }
    public void ensureCapacity(int capacity) {}
    public Object clone() {
        ArrayList<E> copy = (ArrayList<E>) Vm.copy(this);
        copy.items = items.clone();
        return copy;
    }
    public void sort(Comparator<? super E> c) { Arrays.mergeSort(items, start, start + count, c); modCount++; }
    public void replaceAll(UnaryOperator<E> operator) { super.replaceAll(operator); modCount++; }
    public void forEach(Consumer<? super E> action) {
        int expected = modCount;
        for (int i = 0; i < count && modCount == expected; i++) action.accept((E) items[start + i]);
        ConcurrentModificationException.check(expected, modCount);
    }

    /** A stream notices a change only after it has visited the original number of elements. */
    void visitAll(Consumer<? super E> action) {
        int expected = modCount;
        for (int i = 0, length = count; i < length; i++) action.accept(i < count ? (E) items[start + i] : null);
        ConcurrentModificationException.check(expected, modCount);
    }
}

/** What a deque can derive from its four basic operations. */
interface DequeAliases<E> extends Deque<E> {
    default boolean offer(E e) { return offerLast(e); }
    default boolean offerFirst(E e) { addFirst(e); return true; }
    default boolean offerLast(E e) { addLast(e); return true; }
    default void push(E e) { addFirst(e); }
    default E pop() { return removeFirst(); }
    default E remove() { return removeFirst(); }
    default E element() { return getFirst(); }
    default E poll() { return pollFirst(); }
    default E pollFirst() { return isEmpty() ? null : removeFirst(); }
    default E pollLast() { return isEmpty() ? null : removeLast(); }
    default E peek() { return peekFirst(); }
    default E peekFirst() { return isEmpty() ? null : getFirst(); }
    default E peekLast() { return isEmpty() ? null : getLast(); }
}

public class LinkedList<E> extends ArrayStore<E> implements DequeAliases<E> {
    public LinkedList() {}
    public LinkedList(Collection<? extends E> c) { addAll(c); }
    public void addFirst(E e) { super.add(0, e); }
    public void addLast(E e) { super.add(e); }
    public boolean offer(E e) { return add(e); }
    public E getFirst() { return get(end(0)); }
    public E getLast() { return get(end(count - 1)); }
    public E removeFirst() { return remove(end(0)); }
    public E removeLast() { return remove(end(count - 1)); }
    public Iterator<E> iterator() { return listIterator(0); }
    public ListIterator<E> listIterator(int position) {
        checkPosition(position);
        return new ListCursor<E>(this, position) {
            public boolean hasNext() { return index < count; }
        };
    }
    public Iterator<E> descendingIterator() { return Views.backwards(listIterator(count)); }
    private int end(int index) { if (count == 0) throw new NoSuchElementException(); return index; }
    void rejectIndex(int index) { throw new IndexOutOfBoundsException("Index: " + index + ", Size: " + count); }
}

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
