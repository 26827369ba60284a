package java.util.concurrent;

import java.util.*;

public class LinkedBlockingQueue<E> extends BoundedQueue<E> {
    public LinkedBlockingQueue() { super(Integer.MAX_VALUE); }
    public LinkedBlockingQueue(int capacity) { super(capacity); }
    public LinkedBlockingQueue(Collection<? extends E> c) { this(); addAll(c); }
}
