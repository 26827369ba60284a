package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class DeleteTopicsResult extends KeyedResult<String, Void> {
    DeleteTopicsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> topicNameValues() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
