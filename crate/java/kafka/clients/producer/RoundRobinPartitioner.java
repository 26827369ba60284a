package org.apache.kafka.clients.producer;

import java.util.*;
import org.apache.kafka.common.*;

public class RoundRobinPartitioner implements Partitioner {
    private final Map<String, Integer> counts = new HashMap<>();

    public void configure(Map<String, ?> configs) {}
    public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
        int next = counts.getOrDefault(topic, 0);
        counts.put(topic, next + 1 & Integer.MAX_VALUE);
        List<PartitionInfo> available = cluster.availablePartitionsForTopic(topic);
        if (available.isEmpty()) return next % cluster.partitionsForTopic(topic).size();
        return available.get(next % available.size()).partition();
    }
    public void close() {}
}
