package org.apache.kafka.common.serialization;

public class ShortDeserializer implements Deserializer<Short> {
    public Short deserialize(String topic, byte[] data) {
        return data == null ? null : Short.valueOf((short) Encoding.read(data, 2, "Short"));
    }
}
