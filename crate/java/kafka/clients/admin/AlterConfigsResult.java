package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;

public class AlterConfigsResult extends KeyedResult<ConfigResource, Void> {
    AlterConfigsResult(Map<ConfigResource, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<ConfigResource, KafkaFuture<Void>> values() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
