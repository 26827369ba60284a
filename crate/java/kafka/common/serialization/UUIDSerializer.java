package org.apache.kafka.common.serialization;

import java.util.*;

public class UUIDSerializer implements Serializer<UUID> {
    private final StringSerializer text = new StringSerializer();
    public void configure(Map<String, ?> configs, boolean isKey) { text.configure(configs, isKey); }
    public byte[] serialize(String topic, UUID data) { return data == null ? null : text.serialize(topic, "" + data); }
}
