package org.apache.kafka.common.serialization;

public class FloatSerializer implements Serializer<Float> {
    public byte[] serialize(String topic, Float data) {
        return data == null ? null : Encoding.write(Float.floatToRawIntBits(data), 4);
    }
}
