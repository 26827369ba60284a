package java.util;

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
