package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class ListPartitionReassignmentsResult {
    private final KafkaFuture<Map<TopicPartition, PartitionReassignment>> future;

    ListPartitionReassignmentsResult(KafkaFuture<Map<TopicPartition, PartitionReassignment>> future) {
        this.future = future;
    }
    public KafkaFuture<Map<TopicPartition, PartitionReassignment>> reassignments() { return future; }
}
