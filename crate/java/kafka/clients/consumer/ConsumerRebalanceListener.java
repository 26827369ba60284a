package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.*;

public interface ConsumerRebalanceListener {
    void onPartitionsRevoked(Collection<TopicPartition> partitions);
    void onPartitionsAssigned(Collection<TopicPartition> partitions);
    default void onPartitionsLost(Collection<TopicPartition> partitions) { onPartitionsRevoked(partitions); }
}
