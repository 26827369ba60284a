package java.util.concurrent;

import java.util.function.*;

public interface CompletionStage<T> {
    <U> CompletionStage<U> thenApply(Function<? super T, ? extends U> f);
    CompletionStage<Void> thenAccept(Consumer<? super T> f);
    CompletionStage<Void> thenRun(Runnable f);
    <U> CompletionStage<U> handle(BiFunction<? super T, Throwable, ? extends U> f);
    CompletionStage<T> exceptionally(Function<Throwable, ? extends T> f);
    CompletionStage<T> whenComplete(BiConsumer<? super T, ? super Throwable> f);
    CompletableFuture<T> toCompletableFuture();
}
