package org.apache.kafka.common.serialization;

public class BooleanSerializer implements Serializer<Boolean> {
    public byte[] serialize(String topic, Boolean data) {
        return data == null ? null : Encoding.write(data ? 1 : 0, 1);
    }
}
