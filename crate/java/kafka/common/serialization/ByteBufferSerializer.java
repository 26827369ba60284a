package org.apache.kafka.common.serialization;

import java.nio.ByteBuffer;

public class ByteBufferSerializer implements Serializer<ByteBuffer> {
    public byte[] serialize(String topic, ByteBuffer data) {
        return data == null ? null : Encoding.remaining(data.rewind());
    }
}
