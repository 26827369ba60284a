package org.apache.kafka.common.errors;

import java.nio.ByteBuffer;
import org.apache.kafka.common.*;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.record.TimestampType;

public class RecordDeserializationException extends SerializationException {
    public enum DeserializationExceptionOrigin { KEY, VALUE }

    private final DeserializationExceptionOrigin origin;
    private final TopicPartition partition;
    private final long offset, timestamp;
    private final TimestampType type;
    private final ByteBuffer key, value;
    private final Headers headers;

    RecordDeserializationException(DeserializationExceptionOrigin origin, TopicPartition partition, long offset,
        long timestamp, TimestampType type, ByteBuffer key, ByteBuffer value, Headers headers, String message,
        Throwable cause) {
        super(message, cause);
        this.origin = origin; this.partition = partition; this.offset = offset; this.timestamp = timestamp;
        this.type = type; this.key = key; this.value = value; this.headers = headers;
    }
    public DeserializationExceptionOrigin origin() { return origin; }
    public TopicPartition topicPartition() { return partition; }
    public long offset() { return offset; }
    public long timestamp() { return timestamp; }
    public TimestampType timestampType() { return type; }
    public ByteBuffer keyBuffer() { return key; }
    public ByteBuffer valueBuffer() { return value; }
    public Headers headers() { return headers; }
}
