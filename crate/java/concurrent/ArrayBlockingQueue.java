package java.util.concurrent;

import java.util.*;

public class ArrayBlockingQueue<E> extends BoundedQueue<E> {
    public ArrayBlockingQueue(int capacity) { super(capacity); }
    public ArrayBlockingQueue(int capacity, boolean fair) { super(capacity); rejectFairness(fair); }
    public ArrayBlockingQueue(int capacity, boolean fair, Collection<? extends E> c) {
        this(capacity, fair);
        for (E e : c) if (!offer(e)) throw new IllegalArgumentException();
    }
    private static void rejectFairness(boolean fair) { if (fair) steplog.Vm.unsupported("a fair ArrayBlockingQueue"); }
}
