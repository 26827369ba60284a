package java.lang;

import java.util.*;
import steplog.*;

public class Thread implements Runnable {
    public static final int MIN_PRIORITY = 1, NORM_PRIORITY = 5, MAX_PRIORITY = 10;
    private static int unnamed, created;
    private static UncaughtExceptionHandler defaultHandler;
    private final Runnable target;
    private final long id = ++created;
    private String name;
    private int number, priority = NORM_PRIORITY; // `number` is the interpreter's
    private boolean started, ended, daemon, interruptPending;
    private State blockedAs = State.RUNNABLE;
    private UncaughtExceptionHandler handler;
    private Map<Object, Object> locals;

    public enum State { NEW, RUNNABLE, BLOCKED, WAITING, TIMED_WAITING, TERMINATED }
    public interface UncaughtExceptionHandler { void uncaughtException(Thread thread, Throwable thrown); }

    public Thread() { this((Runnable) null); }
    public Thread(String name) { this(null, name); }
    public Thread(Runnable target) { this(target, "Thread-" + unnamed++); }
    public Thread(Runnable target, String name) {
        this.target = target;
        setName(name);
        Thread parent = Vm.currentThread();
        if (parent != null) { daemon = parent.daemon; priority = parent.priority; }
    }
    public static Thread currentThread() { return Vm.currentThread(); }
    public static void sleep(long millis) throws InterruptedException { Threads.sleep(Threads.nanos(millis)); }
    public static void sleep(long ms, int nanos) throws InterruptedException { sleep(Threads.millis(ms, nanos)); }
    public static void yield() { Vm.park(0); }
    public static void onSpinWait() {}
    public static boolean holdsLock(Object object) { return Monitor.find(object).owner == currentThread(); }
    public static boolean interrupted() {
        boolean pending = currentThread().interruptPending;
        currentThread().interruptPending = false;
        return pending;
    }
    public void run() { if (target != null) target.run(); }
    public void start() {
        if (started) throw new IllegalThreadStateException();
        started = true;
        if (!daemon) Launcher.userThreads++;
        number = Vm.spawn(this);
    }
    public void interrupt() { interruptPending = true; if (isAlive()) Vm.unpark(number); }
    public boolean isInterrupted() { return interruptPending; }
    public final boolean isAlive() { return started && !ended; }
    public State getState() { return ended ? State.TERMINATED : started ? blockedAs : State.NEW; }
    public final void join() throws InterruptedException { join(0); }
    public final void join(long millis) throws InterruptedException {
        Threads.await(() -> !isAlive(), millis == 0 ? -1 : Threads.nanos(millis));
    }
    public final void join(long millis, int nanos) throws InterruptedException { join(Threads.millis(millis, nanos)); }
    public long getId() { return id; }
    public final String getName() { return name; }
    public final void setName(String name) { this.name = Objects.requireNonNull(name, "name cannot be null"); }
    public final boolean isDaemon() { return daemon; }
    public final void setDaemon(boolean on) { if (isAlive()) throw new IllegalThreadStateException(); daemon = on; }
    public final int getPriority() { return priority; }
    public final void setPriority(int priority) {
        if (priority < MIN_PRIORITY || priority > MAX_PRIORITY) throw new IllegalArgumentException();
        this.priority = priority;
    }
    public void setUncaughtExceptionHandler(UncaughtExceptionHandler handler) { this.handler = handler; }
    public static void setDefaultUncaughtExceptionHandler(UncaughtExceptionHandler handler) {
        defaultHandler = handler;
    }
    public String toString() { return "Thread[" + name + "," + priority + (ended ? ",]" : ",main]"); }
}
