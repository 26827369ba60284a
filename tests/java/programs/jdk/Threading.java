// Threads, monitors, interrupts and shutdown hooks. The order of the output does not depend on the scheduler.
import java.util.*;
import java.util.concurrent.CountDownLatch;

public class Threading extends Checks {
    static final Object LOCK = new Object();
    static final ThreadLocal<Integer> LOCAL = ThreadLocal.withInitial(() -> 7);
    static int counter, turn;

    static Thread start(Case body) {
        Thread thread = new Thread(() -> show(body));
        thread.start();
        return thread;
    }
    static void until(Thread thread, Thread.State state) throws InterruptedException {
        while (thread.getState() != state) Thread.sleep(1);
    }
    static synchronized void increment() {
        int seen = counter;
        Thread.yield();
        counter = seen + 1;
    }

    public static void main(String[] args) throws Exception {
        Thread main = Thread.currentThread(), idle = new Thread();
        row(main, idle.getName(), idle.getState(), idle.isDaemon(), Thread.holdsLock(LOCK));
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            int mine = 3 - i;
            threads.add(new Thread(() -> {
                for (int n = 0; n < 100; n++) increment();
                show(() -> {
                    synchronized (LOCK) {
                        synchronized (LOCK) { while (turn != mine) LOCK.wait(); }
                        row(Thread.currentThread().getName(), LOCAL.get(), Thread.holdsLock(LOCK));
                        turn++;
                        LOCK.notifyAll();
                        while (turn < 4) LOCK.wait();
                        return "done";
                    }
                });
            }, "worker-" + i));
        }
        LOCAL.set(1);
        threads.forEach(Thread::start);
        for (Thread thread : threads) thread.join();
        row(counter, LOCAL.get(), threads.get(0), threads.get(0).getState());

        List<Case> blocking = List.of(() -> { Thread.sleep(Long.MAX_VALUE); return null; },
            () -> { main.join(60_000); return null; },
            () -> { synchronized (LOCK) { LOCK.wait(60_000); } return null; });
        for (Case body : blocking) {
            Thread thread = start(body);
            until(thread, Thread.State.TIMED_WAITING);
            thread.join(5);
            thread.interrupt();
            thread.join();
            row(thread.isInterrupted(), thread.isAlive());
        }
        Thread waiter;
        synchronized (LOCK) {
            LOCK.wait(5);
            waiter = start(() -> { synchronized (LOCK) { LOCK.wait(); return "notified"; } });
            until(waiter, Thread.State.BLOCKED);
        }
        until(waiter, Thread.State.WAITING);
        synchronized (LOCK) { LOCK.notify(); }
        waiter.join();
        main.interrupt();
        show(() -> main.isInterrupted(), () -> { Thread.sleep(0); return null; }, () -> Thread.interrupted(),
            () -> { LOCK.notify(); return null; }, () -> { Thread.sleep(-1); return null; },
            () -> { main.start(); return null; });
        long before = System.nanoTime();
        Thread.sleep(20);
        row(System.nanoTime() - before >= 20_000_000);

        timer();

        Thread failing = new Thread("failing") { public void run() { throw new IllegalStateException("boom"); } };
        failing.setUncaughtExceptionHandler((thread, e) -> row(thread.getName(), e));
        failing.start();
        failing.join();
        Thread daemon = new Thread(() -> show(() -> { Thread.sleep(600_000); return "never"; }));
        daemon.setDaemon(true);
        daemon.start();
        Runtime runtime = Runtime.getRuntime();
        runtime.addShutdownHook(idle);
        show(() -> { runtime.addShutdownHook(idle); return null; }, () -> runtime.removeShutdownHook(idle));
        runtime.addShutdownHook(new Thread(() -> show(() -> "hook", () -> runtime.removeShutdownHook(idle))));
        start(() -> { main.join(); return "after main"; });
    }

    static void timer() throws InterruptedException {
        Timer timer = new Timer();
        CountDownLatch done = new CountDownLatch(3);
        TimerTask repeated = new TimerTask() {
            public void run() { row(Thread.currentThread(), done.getCount() > 1 || cancel()); done.countDown(); }
        };
        TimerTask late = new TimerTask() { public void run() { row("never"); } };
        timer.schedule(late, 600_000);
        timer.scheduleAtFixedRate(repeated, new Date(), 5);
        done.await();
        show(repeated::cancel, late::cancel, () -> { timer.schedule(late, -1); return null; },
            () -> { timer.schedule(late, 0, 0); return null; }, () -> { timer.schedule(late, 0); return null; },
            () -> { timer.cancel(); timer.schedule(late, new Date(), 1); return null; });
    }
}
