package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import steplog.Wire;

public class TransactionDescription extends Described {
    private final Object[] fields;

    TransactionDescription(Object[] fields) { this.fields = fields; }
    public int coordinatorId() { return (Integer) fields[0]; }
    public TransactionState state() { return TransactionState.parse((String) fields[1]); }
    public long producerId() { return (Long) fields[2]; }
    public int producerEpoch() { return (Integer) fields[3]; }
    public long transactionTimeoutMs() { return (Integer) fields[4]; }
    public OptionalLong transactionStartTimeMs() { return Wire.optionalLong(fields[5]); }
    public Set<TopicPartition> topicPartitions() {
        Set<TopicPartition> partitions = new HashSet<>();
        partitions.addAll(Wire.partitions(fields[6]));
        return partitions;
    }
    public String toString() {
        return "TransactionDescription(coordinatorId=" + coordinatorId() + ", state=" + state() + ", producerId="
            + producerId() + ", producerEpoch=" + producerEpoch() + ", transactionTimeoutMs=" + transactionTimeoutMs()
            + ", transactionStartTimeMs=" + transactionStartTimeMs() + ", topicPartitions=" + topicPartitions() + ")";
    }
}
