package steplog;

/** Objects have no room for a lock, so monitors are in a list. One that no thread uses serves the next object. */
public final class Monitor {
    private static Monitor first;
    private Monitor next;
    private Object object;
    private Thread owner;
    private int depth, users;
    private Waiter waiters;
    private final WaitSet entering = new WaitSet();

    private static final class Waiter { Waiter next; boolean done; final WaitSet thread = new WaitSet(); }

    static Monitor find(Object object) {
        if (object == null) throw new NullPointerException();
        Monitor unused = null;
        for (Monitor monitor = first; monitor != null; monitor = monitor.next) {
            if (monitor.object == object) return monitor;
            if (monitor.users == 0) unused = monitor;
        }
        if (unused == null) { unused = new Monitor(); unused.next = first; first = unused; }
        unused.object = object;
        return unused;
    }
    static Monitor owned(Object object) {
        if (!Thread.holdsLock(object)) throw new IllegalMonitorStateException("current thread is not owner");
        return find(object);
    }
    void enter() { if (owner == Vm.currentThread()) depth++; else { users++; acquire(1); } }
    void exit() { if (--depth == 0) { release(); users--; } }
    private void acquire(int depth) {
        if (owner != null) entering.block(() -> owner == null, -1, false, true);
        owner = Vm.currentThread();
        this.depth = depth;
    }
    private void release() { owner = null; entering.signal(); }
    void await(long timeoutNanos) throws InterruptedException {
        Waiter self = new Waiter();
        while (waiters != null && waiters.done) waiters = waiters.next;
        Waiter last = waiters;
        while (last != null && last.next != null) last = last.next;
        if (last == null) waiters = self; else last.next = self;
        int held = depth;
        release();
        boolean notified = self.thread.block(() -> self.done, timeoutNanos, true, false);
        self.done = true;
        acquire(held);
        if (!notified && Thread.interrupted()) throw new InterruptedException();
    }
    void wake(boolean all) {
        for (boolean woken = false; waiters != null && (all || !woken); waiters = waiters.next) {
            woken = !waiters.done;
            waiters.done = true;
            waiters.thread.signal();
        }
    }
}
