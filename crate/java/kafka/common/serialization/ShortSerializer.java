package org.apache.kafka.common.serialization;

public class ShortSerializer implements Serializer<Short> {
    public byte[] serialize(String topic, Short data) { return data == null ? null : Encoding.write(data, 2); }
}
