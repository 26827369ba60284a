package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

abstract class KeyedResult<K, V> {
    Map<K, KafkaFuture<V>> futures;

    KafkaFuture<Void> allDone() { return KafkaFuture.allOf(futures.values().toArray(new KafkaFuture<?>[0])); }
    KafkaFuture<Map<K, V>> allValues() {
        return allDone().thenApply(done -> {
            Map<K, V> values = new HashMap<>(futures.size());
            futures.forEach((key, future) -> values.put(key, future.value));
            return values;
        });
    }
}
