package java.util.concurrent;

import java.util.*;

public class SynchronousQueue<E> extends BoundedQueue<E> {
    /** All give or all receive. A receiver's key is null, and the value is set once it has a partner. */
    private final LinkedList<KeyValue<E, E>> waiting = new LinkedList<>();
    private boolean isFair;

    public SynchronousQueue() { super(1); capacity = 0; }
    public SynchronousQueue(boolean fair) { this(); isFair = fair; }
    public boolean offer(E e) { return match(Objects.requireNonNull(e)) != null; }
    public E poll() { return match(null); }
    public void clear() {}
    boolean give(E e, long nanos) throws InterruptedException { return offer(e) || awaitPartner(e, nanos) != null; }
    E receive(long nanos) throws InterruptedException {
        E e = poll();
        return e != null ? e : awaitPartner(null, nanos);
    }
    private E match(E e) {
        if (waiting.isEmpty() || (waiting.peek().key == null) == (e == null)) return null;
        KeyValue<E, E> partner = isFair ? waiting.removeFirst() : waiting.removeLast();
        steplog.Threads.signal();
        return partner.value = e != null ? e : partner.key;
    }
    private E awaitPartner(E e, long nanos) throws InterruptedException {
        KeyValue<E, E> own = new KeyValue<>(e, null);
        waiting.add(own);
        try { Turnstile.await(() -> own.value != null, nanos); } finally { waiting.removeIf(other -> other == own); }
        return own.value;
    }
}
