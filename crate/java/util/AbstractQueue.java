package java.util;

public abstract class AbstractQueue<E> extends AbstractCollection<E> implements Queue<E> {
    protected AbstractQueue() {}
    public boolean add(E e) { if (offer(e)) return true; throw new IllegalStateException("Queue full"); }
    public E remove() { return present(poll()); }
    public E element() { return present(peek()); }
    public void clear() { while (poll() != null) {} }
}
