package org.apache.kafka.common.serialization;

import java.nio.ByteBuffer;
import java.nio.charset.*;
import java.util.*;
import org.apache.kafka.common.header.Headers;

public class StringDeserializer implements Deserializer<String> {
    private Charset charset = StandardCharsets.UTF_8;
    public void configure(Map<String, ?> configs, boolean isKey) {
        charset = Encoding.charset(configs, isKey, "deserializer.encoding");
    }
    public String deserialize(String topic, byte[] data) { return data == null ? null : new String(data, charset); }
    // As in Kafka, a consumer does not reach a subclass's override of the method above.
    public String deserialize(String topic, Headers headers, ByteBuffer data) {
        return data == null ? null : new String(Encoding.remaining(data), charset);
    }
}
