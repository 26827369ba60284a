package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class DeleteConsumerGroupsResult extends KeyedResult<String, Void> {
    DeleteConsumerGroupsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> deletedGroups() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
