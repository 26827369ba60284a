package java.util.concurrent;

import java.util.*;

public class ConcurrentLinkedQueue<E> extends NodeQueue<E> {
    public ConcurrentLinkedQueue() {}
    public ConcurrentLinkedQueue(Collection<? extends E> c) { addAll(c); }
}
