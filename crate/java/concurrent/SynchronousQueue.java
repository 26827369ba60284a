package java.util.concurrent;

import java.util.*;
import steplog.WaitSet;

public class SynchronousQueue<E> extends BoundedQueue<E> {
    /** A receiver has no `offered`. `exchanged` is set once it has a partner. */
    private static final class Party<E> { E offered, exchanged; final WaitSet thread = new WaitSet(); }
    /** All give or all receive. */
    private final LinkedList<Party<E>> waiting = new LinkedList<>();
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
        if (waiting.isEmpty() || (waiting.peek().offered == null) == (e == null)) return null;
        Party<E> partner = isFair ? waiting.removeFirst() : waiting.removeLast();
        partner.thread.signal();
        return partner.exchanged = e != null ? e : partner.offered;
    }
    private E awaitPartner(E e, long nanos) throws InterruptedException {
        Party<E> own = new Party<>();
        own.offered = e;
        waiting.add(own);
        try {
            own.thread.awaitUnlessInterrupted(() -> own.exchanged != null, nanos);
        } finally {
            if (own.exchanged == null) waiting.remove(own);
        }
        return own.exchanged;
    }
}
