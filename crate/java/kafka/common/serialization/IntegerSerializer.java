package org.apache.kafka.common.serialization;

public class IntegerSerializer implements Serializer<Integer> {
    public byte[] serialize(String topic, Integer data) { return data == null ? null : Encoding.write(data, 4); }
}
