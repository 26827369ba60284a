package java.util;

import java.util.function.Consumer;

public class Vector<E> extends ArrayStore<E> {
    public Vector() {}
    public Vector(int size) { if (size < 0) throw new IllegalArgumentException("Illegal Capacity: " + size); }
    public Vector(Collection<? extends E> c) { addAll(c); }
    public synchronized E get(int index) { return super.get(checked(index)); }
    public synchronized E set(int index, E e) { return super.set(checked(index), e); }
    public synchronized E remove(int index) { return super.remove(checked(index)); }
    public synchronized boolean remove(Object e) { return super.remove(e); }
    public synchronized boolean add(E e) { return super.add(e); }
    public synchronized void forEach(Consumer<? super E> action) { iterator().forEachRemaining(action); }
    public void addElement(E e) { add(e); }
    private int checked(int index) {
        if (index < 0 || index >= size()) throw new ArrayIndexOutOfBoundsException(index);
        return index;
    }
}
