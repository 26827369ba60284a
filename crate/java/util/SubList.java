package java.util;

class SubList<E> extends AbstractList<E> {
    private final AbstractList<E> parent;
    private final int offset;
    private int size;

    SubList(AbstractList<E> parent, int offset, int size) {
        this.parent = parent;
        this.offset = offset;
        resized(size);
    }
    public int size() { parent.size(); ConcurrentModificationException.check(modCount, parent.modCount); return size; }
    public E get(int index) { return parent.get(locate(index)); }
    public E set(int index, E e) { return parent.set(locate(index), e); }
    public void add(int index, E e) { checkPosition(index); parent.add(offset + index, e); resized(1); }
    public E remove(int index) { E old = parent.remove(locate(index)); resized(-1); return old; }
    protected void removeRange(int from, int to) { parent.removeRange(offset + from, offset + to); resized(from - to); }
    private int locate(int index) { return offset + Objects.checkIndex(index, size()); }
    private void resized(int change) { size += change; modCount = parent.modCount; }
}
