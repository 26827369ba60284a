package steplog;

import java.util.*;

/** Runs a client's callbacks, as Kafka's I/O thread does. */
public final class CallbackThread implements Runnable {
    final Thread thread;
    private final Channel channel;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean stopping, isNetworkSuspended;

    CallbackThread(String name, Channel channel) {
        this.channel = channel;
        thread = new Thread(this, name);
        thread.setDaemon(true);
        thread.start();
    }
    boolean isCurrent() { return Thread.currentThread() == thread; }
    void execute(Runnable task) { tasks.add(task); Vm.unpark(thread.number); }
    /** It ends after the tasks that it has. */
    void stop() { execute(() -> stopping = true); }
    /** Waits for the tasks that it has. */
    void drain() throws InterruptedException {
        if (isCurrent() || stopping) return;
        boolean[] reached = new boolean[1];
        execute(() -> { reached[0] = true; Threads.signal(); });
        Threads.await(() -> reached[0], -1);
    }
    /** Kafka's thread does no I/O while it runs the application's code. This lasts until there are no more tasks. */
    void suspendNetwork() { if (!isNetworkSuspended) channel.post("suspendNetwork", isNetworkSuspended = true); }
    public void run() {
        while (!stopping || !tasks.isEmpty()) {
            channel.awaitUninterruptibly(() -> !tasks.isEmpty());
            tasks.poll().run();
            if (isNetworkSuspended && tasks.isEmpty()) channel.post("suspendNetwork", isNetworkSuspended = false);
        }
    }
}
