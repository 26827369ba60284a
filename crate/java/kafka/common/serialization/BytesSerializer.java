package org.apache.kafka.common.serialization;

import org.apache.kafka.common.utils.Bytes;

public class BytesSerializer implements Serializer<Bytes> {
    public byte[] serialize(String topic, Bytes data) { return data == null ? null : data.get(); }
}
