package org.apache.kafka.clients.admin;

import java.util.Collection;
import org.apache.kafka.common.TopicPartition;

public class ListConsumerGroupOffsetsSpec extends Described {
    private Collection<TopicPartition> partitions;
    public ListConsumerGroupOffsetsSpec topicPartitions(Collection<TopicPartition> it) { partitions = it; return this; }
    public Collection<TopicPartition> topicPartitions() { return partitions; }
    public String toString() { return "ListConsumerGroupOffsetsSpec(topicPartitions=" + partitions + ")"; }
}
