package org.apache.kafka.clients.producer;

import java.util.*;
import org.apache.kafka.common.header.*;
import org.apache.kafka.common.header.internals.RecordHeaders;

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
