package java.util;

class ListCursor<E> implements ListIterator<E> {
    final AbstractList<E> list;
    int index, last = -1, expected;

    ListCursor(AbstractList<E> list, int index) { this.list = list; this.index = index; expected = list.modCount; }
    public boolean hasNext() { return index != list.size(); }
    public boolean hasPrevious() { return index != 0; }
    public int nextIndex() { return index; }
    public int previousIndex() { return index - 1; }
    public E next() { check(); if (index >= list.size()) throw new NoSuchElementException(); return take(index++); }
    public E previous() { check(); if (index == 0) throw new NoSuchElementException(); return take(--index); }
    public void set(E e) { list.set(current(), e); }
    public void remove() { list.remove(current()); index = last; changed(); }
    public void add(E e) { check(); list.add(index++, e); changed(); }
    void check() { ConcurrentModificationException.check(expected, list.modCount); }
    private E take(int at) { last = at; return list.get(at); }
    private int current() { if (last < 0) throw new IllegalStateException(); check(); return last; }
    private void changed() { last = -1; expected = list.modCount; }
}
