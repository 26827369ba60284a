package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.*;

public class LogTruncationException extends OffsetOutOfRangeException {
    private final Map<TopicPartition, OffsetAndMetadata> divergent;

    public LogTruncationException(Map<TopicPartition, Long> offsets, Map<TopicPartition, OffsetAndMetadata> divergent) {
        super("Truncated partitions detected with divergent offsets " + divergent, offsets);
        this.divergent = Collections.unmodifiableMap(divergent);
    }
    public Map<TopicPartition, OffsetAndMetadata> divergentOffsets() { return divergent; }
}
