// The producer's interfaces, records and plugins.
package org.apache.kafka.clients.producer;

import java.io.Closeable;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.header.*;
import org.apache.kafka.common.header.internals.RecordHeaders;

public interface Producer<K, V> extends Closeable {
    void initTransactions();
    void beginTransaction() throws ProducerFencedException;
    void sendOffsetsToTransaction(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group)
        throws ProducerFencedException;
    void commitTransaction() throws ProducerFencedException;
    void abortTransaction() throws ProducerFencedException;
    Future<RecordMetadata> send(ProducerRecord<K, V> record);
    Future<RecordMetadata> send(ProducerRecord<K, V> record, Callback callback);
    void flush();
    List<PartitionInfo> partitionsFor(String topic);
    void close();
    void close(Duration timeout);

    @steplog.Removed("sendOffsetsToTransaction($1, new ConsumerGroupMetadata($2))")
    void sendOffsetsToTransaction(Map<TopicPartition, OffsetAndMetadata> offsets, String groupId);
    @steplog.Removed("close(Duration.ofMillis($2.toMillis($1)))")
    void close(long timeout, java.util.concurrent.TimeUnit unit);
}

public interface Callback { void onCompletion(RecordMetadata metadata, Exception exception); }

@steplog.Plugin
public interface ProducerInterceptor<K, V> extends Configurable, AutoCloseable {
    ProducerRecord<K, V> onSend(ProducerRecord<K, V> record);
    default void onAcknowledgement(RecordMetadata metadata, Exception exception) {}
    default void onAcknowledgement(RecordMetadata metadata, Exception exception, Headers headers) {
        onAcknowledgement(metadata, exception);
    }
    void close();
}

@steplog.Plugin
public interface Partitioner extends Configurable, Closeable {
    int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster);
    void close();
}

public class RoundRobinPartitioner implements Partitioner {
    private final Map<String, Integer> counts = new HashMap<>();

    public void configure(Map<String, ?> configs) {}
    public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
        int next = counts.getOrDefault(topic, 0);
        counts.put(topic, next + 1 & Integer.MAX_VALUE);
        List<PartitionInfo> available = cluster.availablePartitionsForTopic(topic);
        if (available.isEmpty()) return next % cluster.partitionsForTopic(topic).size();
        return available.get(next % available.size()).partition();
    }
    public void close() {}
}

public class BufferExhaustedException extends TimeoutException {
    public BufferExhaustedException(String message) { super(message); }
}

public class ProducerRecord<K, V> {
    private final String topic;
    private final Integer partition;
    private final Long timestamp;
    private final K key;
    private final V value;
    private final Headers headers;

    public ProducerRecord(String topic, V value) { this(topic, null, null, null, value, null); }
    public ProducerRecord(String topic, K key, V value) { this(topic, null, null, key, value, null); }
    public ProducerRecord(String topic, Integer partition, K key, V value) {
        this(topic, partition, null, key, value, null);
    }
    public ProducerRecord(String topic, Integer partition, K key, V value, Iterable<Header> headers) {
        this(topic, partition, null, key, value, headers);
    }
    public ProducerRecord(String topic, Integer partition, Long timestamp, K key, V value) {
        this(topic, partition, timestamp, key, value, null);
    }
    public ProducerRecord(String topic, Integer partition, Long timestamp, K key, V value, Iterable<Header> headers) {
        if (topic == null) throw new IllegalArgumentException("Topic cannot be null.");
        if (timestamp != null && timestamp < 0) throw negative("timestamp: " + timestamp + ". Timestamp");
        if (partition != null && partition < 0) throw negative("partition: " + partition + ". Partition number");
        this.topic = topic; this.partition = partition; this.timestamp = timestamp; this.key = key; this.value = value;
        this.headers = new RecordHeaders(headers);
    }
    private static IllegalArgumentException negative(String what) {
        return new IllegalArgumentException("Invalid " + what + " should always be non-negative or null.");
    }
    public String topic() { return topic; }
    public Integer partition() { return partition; }
    public Long timestamp() { return timestamp; }
    public K key() { return key; }
    public V value() { return value; }
    public Headers headers() { return headers; }
    private List<Object> fields() { return Arrays.<Object>asList(topic, partition, headers, key, value, timestamp); }
    public boolean equals(Object other) {
        return other instanceof ProducerRecord<?, ?> it && fields().equals(it.fields());
    }
    public int hashCode() {
        int hash = 0;
        for (Object field : fields()) hash = 31 * hash + Objects.hashCode(field);
        return hash;
    }
    public String toString() {
        return "ProducerRecord(topic=" + topic + ", partition=" + partition + ", headers=" + headers + ", key=" + key
            + ", value=" + value + ", timestamp=" + timestamp + ")";
    }
}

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
