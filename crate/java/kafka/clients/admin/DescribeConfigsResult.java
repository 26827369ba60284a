package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;

public class DescribeConfigsResult extends KeyedResult<ConfigResource, Config> {
    DescribeConfigsResult(Map<ConfigResource, KafkaFuture<Config>> futures) { this.futures = futures; }
    public Map<ConfigResource, KafkaFuture<Config>> values() { return futures; }
    public KafkaFuture<Map<ConfigResource, Config>> all() { return allValues(); }
}
