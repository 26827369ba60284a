package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.TopicPartition;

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
