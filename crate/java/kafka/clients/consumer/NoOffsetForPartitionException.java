package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.*;

public class NoOffsetForPartitionException extends InvalidOffsetException {
    private final Set<TopicPartition> partitions;

    NoOffsetForPartitionException(Collection<TopicPartition> partitions) {
        super("Undefined offset with no reset policy for partitions: " + partitions);
        this.partitions = Set.copyOf(partitions);
    }
    public Set<TopicPartition> partitions() { return partitions; }
}
