package org.apache.kafka.common.serialization;

public class LongSerializer implements Serializer<Long> {
    public byte[] serialize(String topic, Long data) { return data == null ? null : Encoding.write(data, 8); }
}
