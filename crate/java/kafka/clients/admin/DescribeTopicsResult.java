package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import steplog.Removed;

public class DescribeTopicsResult extends KeyedResult<String, TopicDescription> {
    DescribeTopicsResult(Map<String, KafkaFuture<TopicDescription>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<TopicDescription>> topicNameValues() { return futures; }
    public KafkaFuture<Map<String, TopicDescription>> allTopicNames() { return allValues(); }
    /** These two are null, as in Kafka for topics that were given by name. */
    public Map<Uuid, KafkaFuture<TopicDescription>> topicIdValues() { return null; }
    public KafkaFuture<Map<Uuid, TopicDescription>> allTopicIds() { return null; }
    @Removed("topicNameValues()") public native Map<String, KafkaFuture<TopicDescription>> values();
    @Removed("allTopicNames()") public native KafkaFuture<Map<String, TopicDescription>> all();
}
