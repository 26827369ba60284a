package org.apache.kafka.common.serialization;

public class ByteArraySerializer implements Serializer<byte[]> {
    public byte[] serialize(String topic, byte[] data) { return data; }
}
