package org.apache.kafka.clients.producer;

import java.io.Closeable;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.*;

public interface Producer<K, V> extends Closeable {
    void initTransactions();
    void beginTransaction() throws ProducerFencedException;
    void sendOffsetsToTransaction(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group)
        throws ProducerFencedException;
    void commitTransaction() throws ProducerFencedException;
    void abortTransaction() throws ProducerFencedException;
    Future<RecordMetadata> send(ProducerRecord<K, V> record);
    Future<RecordMetadata> send(ProducerRecord<K, V> record, Callback callback);
    void flush();
    List<PartitionInfo> partitionsFor(String topic);
    void close();
    void close(Duration timeout);

    @steplog.Removed(value = "sendOffsetsToTransaction($1, consumer.groupMetadata())", needsEdit = true)
    void sendOffsetsToTransaction(Map<TopicPartition, OffsetAndMetadata> offsets, String groupId);
    @steplog.Removed("close(Duration.ofMillis($2.toMillis($1)))")
    void close(long timeout, java.util.concurrent.TimeUnit unit);
}
