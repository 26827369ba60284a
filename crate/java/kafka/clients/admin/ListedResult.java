package org.apache.kafka.clients.admin;

import java.util.*;
import java.util.function.Function;
import org.apache.kafka.common.KafkaFuture;

abstract class ListedResult<T> {
    KafkaFuture<Collection<T>> future;
    public KafkaFuture<Collection<T>> all() { return future; }
    public KafkaFuture<Collection<T>> valid() { return outcome(e -> e == null ? future.value : List.<T>of()); }
    public KafkaFuture<Collection<Throwable>> errors() {
        return outcome(e -> Optional.ofNullable(e).stream().toList());
    }
    private <E> KafkaFuture<Collection<E>> outcome(Function<Throwable, Collection<E>> byFailure) {
        KafkaFuture<Collection<E>> result = new KafkaFuture<>();
        future.whenDone(() -> result.settle(byFailure.apply(future.failure), null));
        return result;
    }
}
