package org.apache.kafka.common.serialization;

import org.apache.kafka.common.utils.Bytes;

public class BytesDeserializer implements Deserializer<Bytes> {
    public Bytes deserialize(String topic, byte[] data) { return Bytes.wrap(data); }
}
