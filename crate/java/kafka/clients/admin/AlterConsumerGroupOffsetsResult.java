package org.apache.kafka.clients.admin;

import org.apache.kafka.common.*;

public class AlterConsumerGroupOffsetsResult {
    private final KafkaFuture<Void> future;
    AlterConsumerGroupOffsetsResult(KafkaFuture<Void> future) { this.future = future; }
    public KafkaFuture<Void> all() { return future; }
}
