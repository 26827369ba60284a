// The storage of all lists and deques: an array that can grow at both ends.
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
