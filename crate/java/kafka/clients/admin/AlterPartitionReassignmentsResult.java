package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class AlterPartitionReassignmentsResult extends KeyedResult<TopicPartition, Void> {
    AlterPartitionReassignmentsResult(Map<TopicPartition, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<TopicPartition, KafkaFuture<Void>> values() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
