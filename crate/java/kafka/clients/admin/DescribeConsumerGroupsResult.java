package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class DescribeConsumerGroupsResult extends KeyedResult<String, ConsumerGroupDescription> {
    DescribeConsumerGroupsResult(Map<String, KafkaFuture<ConsumerGroupDescription>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<ConsumerGroupDescription>> describedGroups() { return futures; }
    public KafkaFuture<Map<String, ConsumerGroupDescription>> all() { return allValues(); }
}
