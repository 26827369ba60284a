package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class MemberAssignment extends Described {
    private final Set<TopicPartition> partitions;

    public MemberAssignment(Set<TopicPartition> partitions) { this.partitions = Set.copyOf(partitions); }
    public Set<TopicPartition> topicPartitions() { return partitions; }
    public int hashCode() { return partitions.hashCode(); }
    public String toString() { return "(topicPartitions=" + TopicPartitionInfo.join(partitions, ",") + ")"; }
}
