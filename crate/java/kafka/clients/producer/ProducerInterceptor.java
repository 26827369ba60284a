package org.apache.kafka.clients.producer;

import org.apache.kafka.common.*;
import org.apache.kafka.common.header.*;

public interface ProducerInterceptor<K, V> extends Configurable, AutoCloseable {
    ProducerRecord<K, V> onSend(ProducerRecord<K, V> record);
    default void onAcknowledgement(RecordMetadata metadata, Exception exception) {}
    default void onAcknowledgement(RecordMetadata metadata, Exception exception, Headers headers) {
        onAcknowledgement(metadata, exception);
    }
    void close();
}
