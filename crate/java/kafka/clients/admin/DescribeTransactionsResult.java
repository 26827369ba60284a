package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class DescribeTransactionsResult extends KeyedResult<String, TransactionDescription> {
    DescribeTransactionsResult(Map<String, KafkaFuture<TransactionDescription>> futures) { this.futures = futures; }
    public KafkaFuture<TransactionDescription> description(String id) {
        if (!futures.containsKey(id)) {
            throw new IllegalArgumentException("TransactionalId `" + id + "` was not included in the request");
        }
        return futures.get(id);
    }
    public KafkaFuture<Map<String, TransactionDescription>> all() { return allValues(); }
}
