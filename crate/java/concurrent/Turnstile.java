package java.util.concurrent;

import java.util.*;
import java.util.function.*;
import steplog.WaitSet;

/** Threads that wait for a resource in order of arrival. Unless it is fair, a new one may overtake them. */
final class Turnstile {
    private final LinkedList<WaitSet> line = new LinkedList<>();
    private final boolean isFair;

    Turnstile(boolean fair) { isFair = fair; }
    boolean pass(BooleanSupplier isFree, long nanos) throws InterruptedException {
        if (Thread.interrupted()) throw new InterruptedException();
        if (isOpen(isFree)) return true;
        WaitSet own = new WaitSet();
        try { return own.await(join(own, isFree), nanos); } finally { leave(own); }
    }
    void passUninterruptibly(BooleanSupplier isFree) {
        if (isOpen(isFree)) return;
        WaitSet own = new WaitSet();
        own.awaitUninterruptibly(join(own, isFree), -1);
        leave(own);
    }
    /** The resource may be free now. */
    void signal() { if (!line.isEmpty()) line.peek().signal(); }
    private boolean isOpen(BooleanSupplier isFree) { return (!isFair || line.isEmpty()) && isFree.getAsBoolean(); }
    private BooleanSupplier join(WaitSet own, BooleanSupplier isFree) {
        line.add(own);
        return () -> line.peek() == own && isFree.getAsBoolean();
    }
    private void leave(WaitSet own) { line.remove(own); signal(); }
}
