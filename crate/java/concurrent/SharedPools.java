package java.util.concurrent;

/** CompletableFuture's threads. Java's common pool has a thread for each processor but one. */
final class SharedPools {
    static final Executor COMMON =
        Executors.newFixedThreadPool(3, Executors.factory("ForkJoinPool.commonPool-worker-", true));
    static final ScheduledExecutorService TIMER =
        Executors.newScheduledThreadPool(1, Executors.factory("CompletableFutureDelayScheduler", true));
}
