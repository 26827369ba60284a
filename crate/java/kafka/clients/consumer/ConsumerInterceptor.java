package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.*;

public interface ConsumerInterceptor<K, V> extends Configurable, AutoCloseable {
    ConsumerRecords<K, V> onConsume(ConsumerRecords<K, V> records);
    void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets);
    void close();
}
