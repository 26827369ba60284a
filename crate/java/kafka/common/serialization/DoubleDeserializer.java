package org.apache.kafka.common.serialization;

import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Headers;

public class DoubleDeserializer implements Deserializer<Double> {
    public Double deserialize(String topic, byte[] data) { return read(data, ""); }
    public Double deserialize(String topic, Headers headers, ByteBuffer data) {
        return read(Encoding.remaining(data), "Double");
    }
    private static Double read(byte[] data, String name) {
        return data == null ? null : Double.valueOf(Double.longBitsToDouble(Encoding.read(data, 8, name)));
    }
}
