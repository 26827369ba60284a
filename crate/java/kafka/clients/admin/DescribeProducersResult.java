package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class DescribeProducersResult
    extends KeyedResult<TopicPartition, DescribeProducersResult.PartitionProducerState> {
    DescribeProducersResult(Map<TopicPartition, KafkaFuture<PartitionProducerState>> futures) {
        this.futures = futures;
    }
    public KafkaFuture<PartitionProducerState> partitionResult(TopicPartition partition) {
        if (!futures.containsKey(partition)) {
            throw new IllegalArgumentException("Topic partition " + partition + " was not included in the request");
        }
        return futures.get(partition);
    }
    public KafkaFuture<Map<TopicPartition, PartitionProducerState>> all() { return allValues(); }

    public static class PartitionProducerState {
        private final List<ProducerState> producers;

        public PartitionProducerState(List<ProducerState> producers) { this.producers = producers; }
        public List<ProducerState> activeProducers() { return producers; }
        public String toString() { return "PartitionProducerState(activeProducers=" + producers + ")"; }
    }
}
