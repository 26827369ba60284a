package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import steplog.*;

public class CreateTopicsResult extends KeyedResult<String, Object> {
    CreateTopicsResult(Map<String, KafkaFuture<Object>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> values() {
        Map<String, KafkaFuture<Void>> values = new HashMap<>();
        futures.forEach((topic, future) -> values.put(topic, future.<Void>thenApply(created -> null)));
        return values;
    }
    public KafkaFuture<Void> all() { return allDone(); }
    public KafkaFuture<Uuid> topicId(String topic) { return field(topic, 0).thenApply(it -> Wire.uuid(it)); }
    public KafkaFuture<Integer> numPartitions(String topic) { return field(topic, 1); }
    public KafkaFuture<Integer> replicationFactor(String topic) { return field(topic, 2); }
    public KafkaFuture<Config> config(String topic) {
        return field(topic, 3).thenApply(entries -> new Config(Wire.read(entries, it -> {
            ConfigEntry entry = new ConfigEntry(it);
            entry.type = null;
            return entry;
        })));
    }
    private <T> KafkaFuture<T> field(String topic, int index) {
        return futures.get(topic).<T>thenApply(created -> {
            if (Wire.at(created, 4) instanceof Object[] failure) throw KafkaErrors.of(failure);
            return (T) Wire.at(created, index);
        });
    }
}
