package java.util;

import java.util.function.*;
import steplog.Vm;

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
