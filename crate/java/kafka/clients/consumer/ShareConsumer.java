package org.apache.kafka.clients.consumer;

import java.io.Closeable;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.*;

public interface ShareConsumer<K, V> extends Closeable {
    Set<String> subscription();
    void subscribe(Collection<String> topics);
    void unsubscribe();
    ConsumerRecords<K, V> poll(Duration timeout);
    void acknowledge(ConsumerRecord<K, V> record);
    void acknowledge(ConsumerRecord<K, V> record, AcknowledgeType type);
    Map<TopicIdPartition, Optional<KafkaException>> commitSync();
    Map<TopicIdPartition, Optional<KafkaException>> commitSync(Duration timeout);
    void commitAsync();
    void setAcknowledgementCommitCallback(AcknowledgementCommitCallback callback);
    void close();
    void close(Duration timeout);
    void wakeup();
}
