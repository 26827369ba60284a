package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import steplog.*;

public class AlterConsumerGroupOffsetsResult {
    private final Set<TopicPartition> partitions;
    private final KafkaFuture<Map<TopicPartition, Object[]>> errors;
    AlterConsumerGroupOffsetsResult(Set<TopicPartition> partitions, KafkaFuture<Object> reply) {
        this.partitions = new HashSet<>(partitions);
        errors = reply.thenApply(all -> Wire.byPartition(all, new HashMap<>(), it -> (Object[]) it));
    }
    public KafkaFuture<Void> all() {
        return errors.<Void>thenApply(all -> {
            if (all.isEmpty()) return null;
            String message = "Failed altering group offsets for the following partitions: " + all.keySet();
            throw KafkaErrors.create((String) all.values().iterator().next()[0], message);
        });
    }
    public KafkaFuture<Void> partitionResult(TopicPartition partition) {
        return KafkaAdminClient.map(errors, all -> {
            if (all.containsKey(partition)) throw KafkaErrors.of(all.get(partition));
            if (partitions.contains(partition)) return null;
            throw new IllegalArgumentException("Alter offset for partition \"" + partition + "\" was not attempted");
        });
    }
}
