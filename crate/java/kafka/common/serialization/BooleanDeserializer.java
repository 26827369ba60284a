package org.apache.kafka.common.serialization;

import org.apache.kafka.common.errors.SerializationException;

public class BooleanDeserializer implements Deserializer<Boolean> {
    public Boolean deserialize(String topic, byte[] data) {
        if (data == null) return null;
        if (Encoding.read(data, 1, "Boolean") <= 1) return data[0] == 1;
        throw new SerializationException("Unexpected byte received by BooleanDeserializer: " + data[0]);
    }
}
