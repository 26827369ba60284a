package java.util;

public abstract class AbstractList<E> extends AbstractCollection<E> implements List<E> {
    protected int modCount;

    protected AbstractList() {}
    public boolean add(E e) { add(size(), e); return true; }
    public void add(int index, E e) { throw new UnsupportedOperationException(); }
    public E set(int index, E e) { throw new UnsupportedOperationException(); }
    public E remove(int index) { throw new UnsupportedOperationException(); }
    public boolean addAll(int index, Collection<? extends E> c) {
        checkPosition(index);
        Object[] added = c.toArray();
        for (Object e : added) add(index++, (E) e);
        return added.length > 0;
    }
    public void clear() { removeRange(0, size()); }
    protected void removeRange(int from, int to) { while (to > from) remove(--to); }
    public int indexOf(Object o) {
        for (int i = 0; i < size(); i++) if (Objects.equals(o, get(i))) return i;
        return -1;
    }
    public int lastIndexOf(Object o) {
        for (int i = size() - 1; i >= 0; i--) if (Objects.equals(o, get(i))) return i;
        return -1;
    }
    public Iterator<E> iterator() { return new ListCursor<E>(this, 0); }
    public ListIterator<E> listIterator() { return listIterator(0); }
    public ListIterator<E> listIterator(int index) { checkPosition(index); return new ListCursor<E>(this, index); }
    public List<E> subList(int from, int to) {
        if (from < 0) throw new IndexOutOfBoundsException("fromIndex = " + from);
        if (to > size()) throw new IndexOutOfBoundsException("toIndex = " + to);
        if (from > to) throw new IllegalArgumentException("fromIndex(" + from + ") > toIndex(" + to + ")");
        return new SubList<E>(this, from, to - from);
    }
    public boolean equals(Object o) {
        return o == this || o instanceof List<?> other && Arrays.equals(toArray(), other.toArray());
    }
    public int hashCode() { return Arrays.hashCode(toArray()); }

    void checkPosition(int index) {
        if (index < 0 || index > size()) throw new IndexOutOfBoundsException("Index: " + index + ", Size: " + size());
    }
}
