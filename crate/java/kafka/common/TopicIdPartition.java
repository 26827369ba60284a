package org.apache.kafka.common;

import java.util.*;

public class TopicIdPartition {
    private final Uuid id;
    private final TopicPartition partition;

    public TopicIdPartition(Uuid id, TopicPartition partition) { this.id = id; this.partition = partition; }
    public TopicIdPartition(Uuid id, int partition, String topic) { this(id, new TopicPartition(topic, partition)); }
    public Uuid topicId() { return id; }
    public String topic() { return partition.topic(); }
    public int partition() { return partition.partition(); }
    public TopicPartition topicPartition() { return partition; }
    public int hashCode() { return Objects.hash(id, partition); }
    public boolean equals(Object other) {
        return other instanceof TopicIdPartition it && id.equals(it.id) && partition.equals(it.partition);
    }
    public String toString() { return id + ":" + partition; }
}
