package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import steplog.Removed;

public class DeleteTopicsResult extends KeyedResult<String, Void> {
    DeleteTopicsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> topicNameValues() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
    /** Null, as in Kafka for topics that were given by name. */
    public Map<Uuid, KafkaFuture<Void>> topicIdValues() { return null; }
    @Removed("topicNameValues()") public native Map<String, KafkaFuture<Void>> values();
}
