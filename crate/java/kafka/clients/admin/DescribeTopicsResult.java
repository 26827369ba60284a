package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class DescribeTopicsResult extends KeyedResult<String, TopicDescription> {
    DescribeTopicsResult(Map<String, KafkaFuture<TopicDescription>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<TopicDescription>> topicNameValues() { return futures; }
    public KafkaFuture<Map<String, TopicDescription>> allTopicNames() { return allValues(); }
}
