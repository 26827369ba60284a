package org.apache.kafka.common.serialization;

public class ByteArrayDeserializer implements Deserializer<byte[]> {
    public byte[] deserialize(String topic, byte[] data) { return data; }
}
