package org.apache.kafka.common.serialization;

public class VoidSerializer implements Serializer<Void> {
    public byte[] serialize(String topic, Void data) { return null; }
}
