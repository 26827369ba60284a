package org.apache.kafka.common.serialization;

import java.util.*;
import org.apache.kafka.common.errors.SerializationException;

public class UUIDDeserializer implements Deserializer<UUID> {
    private final StringDeserializer text = new StringDeserializer();
    public void configure(Map<String, ?> configs, boolean isKey) { text.configure(configs, isKey); }
    public UUID deserialize(String topic, byte[] data) {
        try {
            return data == null ? null : UUID.fromString(text.deserialize(topic, data));
        } catch (IllegalArgumentException e) {
            throw new SerializationException("Error parsing data into UUID", e);
        }
    }
}
