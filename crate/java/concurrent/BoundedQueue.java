package java.util.concurrent;

import java.util.*;
import steplog.WaitSet;

class BoundedQueue<E> extends NodeQueue<E> implements BlockingQueue<E> {
    final WaitSet givers = new WaitSet(), receivers = new WaitSet();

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
        return givers.awaitUnlessInterrupted(() -> count < capacity, nanos) && offer(e);
    }
    E receive(long nanos) throws InterruptedException {
        return receivers.awaitUnlessInterrupted(() -> count > 0, nanos) ? poll() : null;
    }
    void resized(int change) { count += change; (change > 0 ? receivers : givers).signal(); }
}
