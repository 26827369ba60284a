package org.apache.kafka.common.serialization;

import java.nio.ByteBuffer;

public class ByteBufferDeserializer implements Deserializer<ByteBuffer> {
    public ByteBuffer deserialize(String topic, byte[] data) { return data == null ? null : ByteBuffer.wrap(data); }
}
