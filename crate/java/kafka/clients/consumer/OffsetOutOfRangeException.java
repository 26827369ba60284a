package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.*;

public class OffsetOutOfRangeException extends InvalidOffsetException {
    private final Map<TopicPartition, Long> offsets;

    OffsetOutOfRangeException(String message, Map<TopicPartition, Long> offsets) {
        super(message);
        this.offsets = offsets;
    }
    public Map<TopicPartition, Long> offsetOutOfRangePartitions() { return offsets; }
    public Set<TopicPartition> partitions() { return offsets.keySet(); }
}
