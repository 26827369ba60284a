package java.util.concurrent;

import java.util.*;

public interface BlockingQueue<E> extends Queue<E> {
    void put(E e) throws InterruptedException;
    boolean offer(E e, long timeout, TimeUnit unit) throws InterruptedException;
    E take() throws InterruptedException;
    E poll(long timeout, TimeUnit unit) throws InterruptedException;
    int remainingCapacity();
    default int drainTo(Collection<? super E> c) { return drainTo(c, Integer.MAX_VALUE); }
    default int drainTo(Collection<? super E> c, int max) {
        int count = 0;
        for (E e; count < max && (e = poll()) != null; count++) c.add(e);
        return count;
    }
}
