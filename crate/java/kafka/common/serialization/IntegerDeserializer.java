package org.apache.kafka.common.serialization;

public class IntegerDeserializer implements Deserializer<Integer> {
    public Integer deserialize(String topic, byte[] data) {
        return data == null ? null : Integer.valueOf((int) Encoding.read(data, 4, "Integer"));
    }
}
