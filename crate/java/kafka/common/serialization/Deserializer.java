package org.apache.kafka.common.serialization;

import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.common.header.Headers;

public interface Deserializer<T> extends Closeable {
    default void configure(Map<String, ?> configs, boolean isKey) {}
    T deserialize(String topic, byte[] data);
    default T deserialize(String topic, Headers headers, byte[] data) { return deserialize(topic, data); }
    default T deserialize(String topic, Headers headers, ByteBuffer data) {
        return deserialize(topic, headers, Encoding.remaining(data));
    }
    default void close() {}
}
