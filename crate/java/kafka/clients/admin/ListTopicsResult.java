package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class ListTopicsResult {
    private final KafkaFuture<Map<String, TopicListing>> future;
    ListTopicsResult(KafkaFuture<Map<String, TopicListing>> future) { this.future = future; }
    public KafkaFuture<Map<String, TopicListing>> namesToListings() { return future; }
    public KafkaFuture<Collection<TopicListing>> listings() { return future.thenApply(topics -> topics.values()); }
    public KafkaFuture<Set<String>> names() { return future.thenApply(topics -> topics.keySet()); }
}
