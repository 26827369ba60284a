// What a consumer returns: records, offsets and its group's metadata.
package org.apache.kafka.clients.consumer;

import java.io.Serializable;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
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

public class ConsumerRecords<K, V> implements Iterable<ConsumerRecord<K, V>> {
    public static final ConsumerRecords<Object, Object> EMPTY = new ConsumerRecords<Object, Object>(Map.of());
    private final Map<TopicPartition, List<ConsumerRecord<K, V>>> records;
    private final Map<TopicPartition, OffsetAndMetadata> nextOffsets;

    public ConsumerRecords(Map<TopicPartition, List<ConsumerRecord<K, V>>> records) { this(records, Map.of()); }
    public ConsumerRecords(Map<TopicPartition, List<ConsumerRecord<K, V>>> records,
        Map<TopicPartition, OffsetAndMetadata> nextOffsets) {
        this.records = records;
        this.nextOffsets = Map.copyOf(nextOffsets);
    }
    public static <K, V> ConsumerRecords<K, V> empty() { return (ConsumerRecords<K, V>) (Object) EMPTY; }
    public List<ConsumerRecord<K, V>> records(TopicPartition partition) {
        return Collections.unmodifiableList(records.getOrDefault(partition, List.of()));
    }
    public Iterable<ConsumerRecord<K, V>> records(String topic) {
        if (topic == null) throw new IllegalArgumentException("Topic must be non-null.");
        return () -> of(topic).iterator();
    }
    public Map<TopicPartition, OffsetAndMetadata> nextOffsets() { return nextOffsets; }
    public Set<TopicPartition> partitions() { return Collections.unmodifiableSet(records.keySet()); }
    public Iterator<ConsumerRecord<K, V>> iterator() { return of(null).iterator(); }
    public int count() {
        int count = 0;
        for (List<ConsumerRecord<K, V>> part : records.values()) count += part.size();
        return count;
    }
    public boolean isEmpty() { return records.isEmpty(); }
    /** The debugger calls Debugger.objectText only for a class that overrides this. */
    public String toString() { return super.toString(); }
    private List<ConsumerRecord<K, V>> of(String topic) {
        List<ConsumerRecord<K, V>> all = new ArrayList<>();
        records.forEach((partition, part) ->
            { if (topic == null || partition.topic().equals(topic)) all.addAll(part); });
        return Collections.unmodifiableList(all);
    }
}

public class OffsetAndMetadata implements Serializable {
    private final long offset;
    private final Optional<Integer> leaderEpoch;
    private final String metadata;

    public OffsetAndMetadata(long offset) { this(offset, ""); }
    public OffsetAndMetadata(long offset, String metadata) { this(offset, Optional.empty(), metadata); }
    public OffsetAndMetadata(long offset, Optional<Integer> leaderEpoch, String metadata) {
        if (offset < 0) throw new IllegalArgumentException("Invalid negative offset");
        this.offset = offset;
        this.leaderEpoch = leaderEpoch.filter(epoch -> epoch >= 0);
        this.metadata = metadata == null ? "" : metadata;
    }
    public long offset() { return offset; }
    public Optional<Integer> leaderEpoch() { return leaderEpoch; }
    public String metadata() { return metadata; }
    public int hashCode() { return Objects.hash(offset, metadata, leaderEpoch); }
    public boolean equals(Object other) { return other instanceof OffsetAndMetadata && toString().equals("" + other); }
    public String toString() {
        return "OffsetAndMetadata{offset=" + offset + ", leaderEpoch=" + leaderEpoch.orElse(null) + ", metadata='"
            + metadata + "'}";
    }
}

public final class OffsetAndTimestamp {
    private final long offset, timestamp;
    private final Optional<Integer> leaderEpoch;

    public OffsetAndTimestamp(long offset, long timestamp) { this(offset, timestamp, Optional.empty()); }
    public OffsetAndTimestamp(long offset, long timestamp, Optional<Integer> leaderEpoch) {
        if (offset < 0) throw new IllegalArgumentException("Invalid negative offset");
        if (timestamp < 0) throw new IllegalArgumentException("Invalid negative timestamp");
        this.offset = offset; this.timestamp = timestamp; this.leaderEpoch = leaderEpoch;
    }
    public long offset() { return offset; }
    public long timestamp() { return timestamp; }
    public Optional<Integer> leaderEpoch() { return leaderEpoch; }
    public int hashCode() { return Objects.hash(timestamp, offset, leaderEpoch); }
    public boolean equals(Object other) { return other instanceof OffsetAndTimestamp && toString().equals("" + other); }
    public String toString() {
        return "(timestamp=" + timestamp + ", leaderEpoch=" + leaderEpoch.orElse(null) + ", offset=" + offset + ")";
    }
}

public class ConsumerGroupMetadata {
    private final String groupId, memberId;
    private final int generationId;
    private final Optional<String> instanceId;

    public ConsumerGroupMetadata(String groupId) { this(groupId, -1, "", Optional.empty()); }
    public ConsumerGroupMetadata(String groupId, int generationId, String memberId, Optional<String> instanceId) {
        this.groupId = Objects.requireNonNull(groupId, "group.id can't be null");
        this.generationId = generationId;
        this.memberId = Objects.requireNonNull(memberId, "member.id can't be null");
        this.instanceId = Objects.requireNonNull(instanceId, "group.instance.id can't be null");
    }
    public String groupId() { return groupId; }
    public int generationId() { return generationId; }
    public String memberId() { return memberId; }
    public Optional<String> groupInstanceId() { return instanceId; }
    private List<Object> fields() { return List.<Object>of(groupId, generationId, memberId, instanceId); }
    public int hashCode() { return fields().hashCode(); }
    public boolean equals(Object other) {
        return other instanceof ConsumerGroupMetadata it && fields().equals(it.fields());
    }
    public String toString() {
        return "GroupMetadata(groupId = " + groupId + ", generationId = " + generationId + ", memberId = " + memberId
            + ", groupInstanceId = " + instanceId.orElse("") + ")";
    }
}
