package org.apache.kafka.common;

import java.io.Serializable;
import java.util.*;

public final class TopicPartition implements Serializable {
    private final String topic;
    private final int partition;

    public TopicPartition(String topic, int partition) { this.topic = topic; this.partition = partition; }
    public String topic() { return topic; }
    public int partition() { return partition; }
    public int hashCode() { return 31 * (31 + partition) + Objects.hashCode(topic); }
    public boolean equals(Object other) {
        return other instanceof TopicPartition it && partition == it.partition && Objects.equals(topic, it.topic);
    }
    public String toString() { return topic + "-" + partition; }
}
