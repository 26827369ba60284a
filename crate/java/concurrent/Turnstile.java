package java.util.concurrent;

import java.util.*;
import java.util.function.*;
import steplog.Threads;

/** Threads that wait for a resource in order of arrival. Unless it is fair, a new one may overtake them. */
final class Turnstile {
    private final LinkedList<Thread> line = new LinkedList<>();
    private final boolean isFair;

    Turnstile(boolean fair) { isFair = fair; }
    /** Unlike Threads.await, it fails after an interrupt even if there is no need to wait. */
    static boolean await(BooleanSupplier done, long nanos) throws InterruptedException {
        if (Thread.interrupted()) throw new InterruptedException();
        return Threads.await(done, nanos);
    }
    boolean pass(BooleanSupplier isFree, long nanos) throws InterruptedException {
        if (Thread.interrupted()) throw new InterruptedException();
        try { return isOpen(isFree) || Threads.await(join(isFree), nanos); } finally { leave(); }
    }
    void passUninterruptibly(BooleanSupplier isFree) {
        if (!isOpen(isFree)) { Threads.awaitUninterruptibly(join(isFree), -1); leave(); }
    }
    private boolean isOpen(BooleanSupplier isFree) { return (!isFair || line.isEmpty()) && isFree.getAsBoolean(); }
    private BooleanSupplier join(BooleanSupplier isFree) {
        Thread self = Thread.currentThread();
        line.add(self);
        return () -> line.peek() == self && isFree.getAsBoolean();
    }
    private void leave() { if (line.remove(Thread.currentThread())) Threads.signal(); }
}
