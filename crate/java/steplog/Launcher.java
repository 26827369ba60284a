// The start and the end of a program and of its threads.
package steplog;

import java.util.*;

public final class Launcher {
    /** Live threads that are not daemons. */
    static int userThreads = 1;
    private static List<Thread> hooks;
    private static boolean exiting;

    public static void runMain(Main main) {
        Thread thread = new Thread("main");
        thread.started = true;
        Vm.setCurrentThread(thread);
        int status = 0;
        try {
            main.run();
        } catch (Throwable thrown) {
            status = 1;
            report(thread, thrown);
        }
        end(thread);
        Threads.awaitUninterruptibly(() -> userThreads == 0, -1);
        exit(status);
    }
    public static void runThread(Thread thread) {
        Vm.setCurrentThread(thread);
        try { thread.run(); } catch (Throwable thrown) { report(thread, thrown); }
        end(thread);
    }
    // Only a spawned thread has a known number, which it needs to be woken.
    public static void onSignal() { new Thread(() -> exit(130), "SIGINT handler").start(); }
    private static void end(Thread thread) {
        thread.ended = true;
        if (!thread.daemon) userThreads--;
        Threads.signal();
    }
    /** Tells an exercise's checker, because the process may keep running. */
    private static native void uncaught(String thread, String type, String stackTrace);
    private static void report(Thread thread, Throwable thrown) {
        try {
            uncaught(thread.getName(), thrown.getClass().getSimpleName(), Throwable.describeTrace(thrown));
        } catch (Throwable ofToString) {
            uncaught(thread.getName(), thrown.getClass().getSimpleName(), thrown.getClass().getName());
        }
        Thread.UncaughtExceptionHandler handler = thread.handler != null ? thread.handler : Thread.defaultHandler;
        try {
            if (handler != null) { handler.uncaughtException(thread, thrown); return; }
            System.err.print("Exception in thread \"" + thread.getName() + "\" ");
            thrown.printStackTrace(System.err);
        } catch (Throwable second) {
            System.err.println("\nException: " + second.getClass().getName()
                + " thrown from the UncaughtExceptionHandler in thread \"" + thread.getName() + "\"");
        }
    }
    static List<Thread> hooks() {
        if (exiting) throw new IllegalStateException("Shutdown in progress");
        return hooks != null ? hooks : (hooks = new ArrayList<>());
    }
    /** As on a JVM, a second caller blocks for ever. */
    static void exit(int status) {
        Threads.awaitUninterruptibly(() -> !exiting, -1);
        exiting = true;
        if (hooks != null) {
            for (Thread hook : hooks) if (!hook.started) hook.start();
            for (Thread hook : hooks) Threads.awaitUninterruptibly(() -> !hook.isAlive(), -1);
        }
        Vm.halt(status);
    }
}
