package java.util.concurrent;

import java.util.*;
import java.util.function.*;

public class CompletableFuture<T> extends Outcome<T> implements CompletionStage<T> {
    /** Each runs once this is done, and returns the future that it may have completed. */
    private final LinkedList<Supplier<CompletableFuture<?>>> dependents = new LinkedList<>();

    public static <U> CompletableFuture<U> completedFuture(U value) {
        return new CompletableFuture<U>().with(value, null);
    }
    public static <U> CompletableFuture<U> failedFuture(Throwable e) {
        return new CompletableFuture<U>().with(null, Objects.requireNonNull(e));
    }
    public static <U> CompletableFuture<U> supplyAsync(Supplier<U> f) { return supplyAsync(f, pool()); }
    public static <U> CompletableFuture<U> supplyAsync(Supplier<U> f, Executor executor) {
        CompletableFuture<U> future = new CompletableFuture<>();
        executor.execute(() -> future.attempt(() -> {
            try { return f.get(); } catch (RuntimeException e) { throw (RuntimeException) thrownByTask(e); }
        }).propagate());
        return future;
    }
    public static CompletableFuture<Void> runAsync(Runnable f) { return runAsync(f, pool()); }
    public static CompletableFuture<Void> runAsync(Runnable f, Executor on) { return supplyAsync(() -> run(f), on); }
    public static CompletableFuture<Void> allOf(CompletableFuture<?>... futures) {
        CompletableFuture<Void> all = new CompletableFuture<>();
        int[] left = {futures.length};
        for (CompletableFuture<?> future : futures) future.onDone(() -> {
            if (--left[0] > 0) return all;
            for (CompletableFuture<?> done : futures) if (done.failure != null) all.fail(done.failure);
            return all.with(null, null);
        });
        return futures.length == 0 ? all.with(null, null) : all;
    }
    public static CompletableFuture<Object> anyOf(CompletableFuture<?>... futures) {
        CompletableFuture<Object> any = new CompletableFuture<>();
        for (CompletableFuture<?> future : futures) any.follow(future);
        return any;
    }

    public boolean complete(T value) { return finish(value, null); }
    public boolean completeExceptionally(Throwable e) { return finish(null, Objects.requireNonNull(e)); }
    public boolean cancel(boolean mayInterrupt) { finish(null, new CancellationException()); return isCancelled(); }
    public boolean isCancelled() { return failure instanceof CancellationException; }
    public boolean isCompletedExceptionally() { return failure != null; }
    public T getNow(T ifPending) { return isSettled ? join() : ifPending; }
    public T join() {
        waiters.awaitUninterruptibly(() -> isSettled, -1);
        if (failure != null) throw isCancelled() ? (CancellationException) failure : wrap(failure);
        return result;
    }
    public CompletableFuture<T> toCompletableFuture() { return this; }
    public CompletableFuture<T> orTimeout(long t, TimeUnit unit) {
        return expire(t, unit, null, new TimeoutException());
    }
    public CompletableFuture<T> completeOnTimeout(T value, long t, TimeUnit unit) {
        return expire(t, unit, value, null);
    }
    public String toString() {
        String pending = "[Not completed" + (dependents.isEmpty() ? "]" : ", " + dependents.size() + " dependents]");
        String done = failure == null ? "[Completed normally]" : "[Completed exceptionally: " + failure + "]";
        return super.toString() + (isSettled ? done : pending);
    }

    // In these, a null executor stands for the thread that completes the future.
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> f) { return thenApplyAsync(f, null); }
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> f) {
        return thenApplyAsync(f, pool());
    }
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> f, Executor on) {
        return this.<U>then(on, false, () -> f.apply(result));
    }
    public CompletableFuture<Void> thenAccept(Consumer<? super T> f) { return thenAcceptAsync(f, null); }
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> f) { return thenAcceptAsync(f, pool()); }
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> f, Executor on) {
        return thenRunAsync(() -> f.accept(result), on);
    }
    public CompletableFuture<Void> thenRun(Runnable f) { return thenRunAsync(f, null); }
    public CompletableFuture<Void> thenRunAsync(Runnable f) { return thenRunAsync(f, pool()); }
    public CompletableFuture<Void> thenRunAsync(Runnable f, Executor on) { return then(on, false, () -> run(f)); }
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> f) {
        return this.<U>then(null, true, () -> f.apply(result, failure));
    }
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> f) {
        return this.<T>then(null, true, () -> failure == null ? result : f.apply(failure));
    }
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> f) {
        return whenCompleteAsync(f, null);
    }
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> f) {
        return whenCompleteAsync(f, pool());
    }
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> f, Executor on) {
        return then(on, true, () -> {
            try { f.accept(result, failure); }
            catch (Throwable e) { if (failure == null) throw wrap(e); if (e != failure) failure.addSuppressed(e); }
            if (failure != null) throw wrap(failure);
            return result;
        });
    }
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> f) {
        CompletableFuture<U> next = new CompletableFuture<>();
        onDone(() -> {
            if (failure != null || next.isSettled) return next.isSettled ? next : next.fail(failure);
            try { return next.follow(f.apply(result).toCompletableFuture()); }
            catch (Throwable e) { return next.fail(e); }
        });
        return next;
    }
    public <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> f) {
        CompletableFuture<? extends U> second = other.toCompletableFuture();
        return allOf(this, second).<V>then(null, false, () -> f.apply(result, second.result));
    }

    private static Executor pool() { return SharedPools.COMMON; }
    private static Void run(Runnable f) { f.run(); return null; }
    private static CompletionException wrap(Throwable e) {
        return e instanceof CompletionException c ? c : new CompletionException(e);
    }
    Throwable reportedCause() {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
    private CompletableFuture<T> with(T value, Throwable failure) { settle(value, failure); return this; }
    private CompletableFuture<T> fail(Throwable e) { return with(null, wrap(e)); }
    private CompletableFuture<T> attempt(Supplier<? extends T> f) {
        try { return isSettled ? this : with(f.get(), null); } catch (Throwable e) { return fail(e); }
    }
    private CompletableFuture<T> follow(CompletableFuture<? extends T> source) {
        source.onDone(() -> source.failure != null ? fail(source.failure) : with(source.result, null));
        return this;
    }
    private boolean finish(T value, Throwable failure) {
        boolean isFirst = settle(value, failure);
        propagate();
        return isFirst;
    }
    private CompletableFuture<T> expire(long time, TimeUnit unit, T value, Throwable failure) {
        Future<?> timer = SharedPools.TIMER.schedule(() -> finish(value, failure), time, unit);
        onDone(() -> { timer.cancel(false); return this; });
        return this;
    }
    private void onDone(Supplier<CompletableFuture<?>> action) {
        if (isSettled) action.get();
        else dependents.push(action);
    }
    private <U> CompletableFuture<U> then(Executor executor, boolean seesFailure, Supplier<U> f) {
        CompletableFuture<U> next = new CompletableFuture<>();
        onDone(() -> {
            if (failure != null && !seesFailure) return next.fail(failure);
            if (executor == null) return next.attempt(f);
            try { executor.execute(() -> next.attempt(f).propagate()); } catch (Throwable e) { next.fail(e); }
            return next;
        });
        return next;
    }
    /** As in Java, its own dependents run newest first, and theirs oldest first. */
    private void propagate() {
        while (!dependents.isEmpty()) {
            CompletableFuture<?> next = dependents.pop().get();
            while (next != this && next.isSettled && !next.dependents.isEmpty()) dependents.push(next.dependents.pop());
        }
    }
}
