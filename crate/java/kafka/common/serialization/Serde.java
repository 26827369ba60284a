package org.apache.kafka.common.serialization;

public interface Serde<T> {
    Serializer<T> serializer();
    Deserializer<T> deserializer();
}
