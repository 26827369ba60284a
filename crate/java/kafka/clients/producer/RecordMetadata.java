package org.apache.kafka.clients.producer;

import org.apache.kafka.common.*;

public final class RecordMetadata {
    public static final int UNKNOWN_PARTITION = -1;
    private final TopicPartition partition;
    private final long offset, timestamp;
    private final int keySize, valueSize;

    public RecordMetadata(TopicPartition partition, long base, int index, long timestamp, int keySize, int valueSize) {
        this.partition = partition; this.timestamp = timestamp; this.keySize = keySize; this.valueSize = valueSize;
        offset = base == -1 ? -1 : base + index;
    }
    public String topic() { return partition.topic(); }
    public int partition() { return partition.partition(); }
    public boolean hasOffset() { return offset != -1; }
    public long offset() { return offset; }
    public boolean hasTimestamp() { return timestamp != -1; }
    public long timestamp() { return timestamp; }
    public int serializedKeySize() { return keySize; }
    public int serializedValueSize() { return valueSize; }
    public String toString() { return partition + "@" + offset; }
}
