package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class DeleteRecordsResult extends KeyedResult<TopicPartition, DeletedRecords> {
    DeleteRecordsResult(Map<TopicPartition, KafkaFuture<DeletedRecords>> futures) { this.futures = futures; }
    public Map<TopicPartition, KafkaFuture<DeletedRecords>> lowWatermarks() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
