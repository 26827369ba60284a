package org.apache.kafka.common.serialization;

public class LongDeserializer implements Deserializer<Long> {
    public Long deserialize(String topic, byte[] data) {
        return data == null ? null : Long.valueOf(Encoding.read(data, 8, "Long"));
    }
}
