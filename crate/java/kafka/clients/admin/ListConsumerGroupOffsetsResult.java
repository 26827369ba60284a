package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.*;

public class ListConsumerGroupOffsetsResult extends KeyedResult<String, Map<TopicPartition, OffsetAndMetadata>> {
    ListConsumerGroupOffsetsResult(Map<String, KafkaFuture<Map<TopicPartition,
        OffsetAndMetadata>>> futures) { this.futures = futures; }
    public KafkaFuture<Map<String, Map<TopicPartition, OffsetAndMetadata>>> all() { return allValues(); }
    public KafkaFuture<Map<TopicPartition, OffsetAndMetadata>> partitionsToOffsetAndMetadata() {
        if (futures.size() == 1) return futures.values().iterator().next();
        throw new IllegalStateException("Offsets from multiple consumer groups were requested. "
            + "Use partitionsToOffsetAndMetadata(groupId) instead to get future for a specific group.");
    }
    public KafkaFuture<Map<TopicPartition, OffsetAndMetadata>> partitionsToOffsetAndMetadata(String group) {
        if (futures.containsKey(group)) return futures.get(group);
        throw new IllegalArgumentException("Offsets for consumer group '" + group + "' were not requested.");
    }
}
