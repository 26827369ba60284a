package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;

public class ConsumerRecord<K, V> {
    public static final long NO_TIMESTAMP = -1;
    public static final int NULL_SIZE = -1;
    private final String topic;
    private final int partition, keySize, valueSize;
    private final long offset, timestamp;
    private final TimestampType timestampType;
    private final K key;
    private final V value;
    private final Headers headers;
    private final Optional<Integer> leaderEpoch;
    private final Optional<Short> deliveryCount;

    public ConsumerRecord(String topic, int partition, long offset, K key, V value) {
        this(topic, partition, offset, -1, TimestampType.NO_TIMESTAMP_TYPE, -1, -1, key, value, new RecordHeaders(),
            Optional.empty());
    }
    public ConsumerRecord(String topic, int partition, long offset, long timestamp, TimestampType type, int keySize,
        int valueSize, K key, V value, Headers headers, Optional<Integer> epoch) {
        this(topic, partition, offset, timestamp, type, keySize, valueSize, key, value, headers, epoch,
            Optional.empty());
    }
    public ConsumerRecord(String topic, int partition, long offset, long timestamp, TimestampType type, int keySize,
        int valueSize, K key, V value, Headers headers, Optional<Integer> epoch, Optional<Short> deliveryCount) {
        if (topic == null) throw new IllegalArgumentException("Topic cannot be null");
        if (headers == null) throw new IllegalArgumentException("Headers cannot be null");
        this.topic = topic; this.partition = partition; this.offset = offset; this.timestamp = timestamp;
        this.timestampType = type; this.keySize = keySize; this.valueSize = valueSize; this.key = key;
        this.value = value; this.headers = headers; this.leaderEpoch = epoch; this.deliveryCount = deliveryCount;
    }
    public String topic() { return topic; }
    public int partition() { return partition; }
    public long offset() { return offset; }
    public long timestamp() { return timestamp; }
    public TimestampType timestampType() { return timestampType; }
    public int serializedKeySize() { return keySize; }
    public int serializedValueSize() { return valueSize; }
    public K key() { return key; }
    public V value() { return value; }
    public Headers headers() { return headers; }
    public Optional<Integer> leaderEpoch() { return leaderEpoch; }
    public Optional<Short> deliveryCount() { return deliveryCount; }
    public String toString() {
        return "ConsumerRecord(topic = " + topic + ", partition = " + partition + ", leaderEpoch = "
            + leaderEpoch.orElse(null) + ", offset = " + offset + ", " + timestampType + " = " + timestamp
            + ", deliveryCount = " + deliveryCount.orElse(null) + ", serialized key size = " + keySize
            + ", serialized value size = " + valueSize + ", headers = " + headers + ", key = " + key + ", value = "
            + value + ")";
    }
}
