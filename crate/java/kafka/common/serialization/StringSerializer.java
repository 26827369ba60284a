package org.apache.kafka.common.serialization;

import java.nio.charset.*;
import java.util.*;

public class StringSerializer implements Serializer<String> {
    private Charset charset = StandardCharsets.UTF_8;
    public void configure(Map<String, ?> configs, boolean isKey) {
        charset = Encoding.charset(configs, isKey, "serializer.encoding");
    }
    public byte[] serialize(String topic, String data) { return data == null ? null : data.getBytes(charset); }
}
