package org.apache.kafka.common.serialization;

public class FloatDeserializer implements Deserializer<Float> {
    public Float deserialize(String topic, byte[] data) {
        return data == null ? null : Float.valueOf(Float.intBitsToFloat((int) Encoding.read(data, 4, "")));
    }
}
