package org.apache.kafka.common.serialization;

public class DoubleSerializer implements Serializer<Double> {
    public byte[] serialize(String topic, Double data) {
        return data == null ? null : Encoding.write(Double.doubleToLongBits(data), 8);
    }
}
