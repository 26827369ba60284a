package java.util.concurrent;

import java.util.*;

class BoundedQueue<E> extends NodeQueue<E> implements BlockingQueue<E> {
    BoundedQueue(int capacity) { if (capacity < 1) throw new IllegalArgumentException(); this.capacity = capacity; }
    public int remainingCapacity() { return capacity - count; }
    public void put(E e) throws InterruptedException { give(e, -1); }
    public boolean offer(E e, long timeout, TimeUnit unit) throws InterruptedException {
        return give(e, unit.limit(timeout));
    }
    public E take() throws InterruptedException { return receive(-1); }
    public E poll(long timeout, TimeUnit unit) throws InterruptedException { return receive(unit.limit(timeout)); }
    boolean give(E e, long nanos) throws InterruptedException {
        Objects.requireNonNull(e);
        return Turnstile.await(() -> count < capacity, nanos) && offer(e);
    }
    E receive(long nanos) throws InterruptedException {
        return Turnstile.await(() -> count > 0, nanos) ? poll() : null;
    }
    void resized(int change) { count += change; steplog.Threads.signal(); }
}
