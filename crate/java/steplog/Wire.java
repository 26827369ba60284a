// Converts the commands and replies of a Channel.
package steplog;

import java.nio.ByteBuffer;
import java.util.*;
import java.util.function.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;

public final class Wire {
    static Object[] list(Object... items) { return items; }
    static Object[] of(TopicPartition partition) { return list(partition.topic(), partition.partition()); }
    static Object[] of(OffsetAndMetadata it) { return list(it.offset(), it.leaderEpoch().orElse(null), it.metadata()); }
    static <T> Object[] each(Iterable<T> items, Function<T, Object> convert) {
        List<Object> converted = new ArrayList<>();
        for (T item : items) converted.add(convert.apply(item));
        return converted.toArray();
    }
    static Object[] ofPartitions(Collection<TopicPartition> partitions) { return each(partitions, it -> of(it)); }
    static Object[] ofOffsets(Map<TopicPartition, OffsetAndMetadata> offsets) {
        return each(offsets.entrySet(), it -> list(of(it.getKey()), of(it.getValue())));
    }
    static Object[] ofHeaders(Iterable<Header> headers) { return each(headers, it -> list(it.key(), it.value())); }
    static Object[] ofStrings(Map<String, String> map) {
        return each(map.entrySet(), it -> list(it.getKey(), it.getValue()));
    }

    static Object at(Object list, int index) { return ((Object[]) list)[index]; }
    static <T> List<T> read(Object list, Function<Object[], T> convert) {
        List<T> items = new ArrayList<>();
        for (Object item : (Object[]) list) items.add(convert.apply((Object[]) item));
        return items;
    }
    static TopicPartition partition(Object it) { return new TopicPartition((String) at(it, 0), (Integer) at(it, 1)); }
    static List<TopicPartition> partitions(Object list) { return read(list, it -> partition(it)); }
    static <V> Map<TopicPartition, V> byPartition(Object pairs, Map<TopicPartition, V> map, Function<Object, V> value) {
        for (Object pair : (Object[]) pairs) map.put(partition(at(pair, 0)), value.apply(at(pair, 1)));
        return map;
    }
    static OptionalLong optionalLong(Object it) {
        return it == null ? OptionalLong.empty() : OptionalLong.of((Long) it);
    }
    static Optional<Integer> epoch(Object offset) { return Optional.ofNullable((Integer) at(offset, 1)); }
    static Map<TopicPartition, OffsetAndMetadata> offsets(Object pairs) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        return byPartition(pairs, offsets, it -> offset(it));
    }
    static OffsetAndMetadata offset(Object it) {
        return (Long) at(it, 0) < 0 ? null : new OffsetAndMetadata((Long) at(it, 0), epoch(it), (String) at(it, 2));
    }
    static RecordHeaders headers(Object pairs) {
        RecordHeaders headers = new RecordHeaders();
        for (Object pair : (Object[]) pairs) headers.add((String) at(pair, 0), (byte[]) at(pair, 1));
        return headers;
    }
    static Uuid uuid(Object bytes) {
        ByteBuffer buffer = ByteBuffer.wrap((byte[]) bytes);
        return new Uuid(buffer.getLong(), buffer.getLong());
    }

    static Map<Integer, Node> brokers(Object metadata) {
        Map<Integer, Node> brokers = new LinkedHashMap<>();
        for (Object broker : (Object[]) at(metadata, 3)) {
            Object[] it = (Object[]) at(broker, 0);
            int id = (Integer) it[0];
            brokers.put(id, new Node(id, (String) it[1], (Integer) it[2], (String) at(broker, 1)));
        }
        return brokers;
    }
    static Node[] nodes(Object list, Map<Integer, Node> brokers) {
        Object[] ids = (Object[]) list;
        Node[] nodes = new Node[ids.length];
        for (int i = 0; i < ids.length; i++) {
            nodes[i] = brokers.getOrDefault(ids[i], new Node((Integer) ids[i], "", -1));
        }
        return nodes;
    }
    static Cluster cluster(Object metadata) {
        Map<Integer, Node> brokers = brokers(metadata);
        Collection<PartitionInfo> partitions = new ArrayList<>();
        for (Object topic : (Object[]) at(metadata, 4)) {
            partitions.addAll(read(at(topic, 3), it -> new PartitionInfo((String) at(topic, 0), (Integer) it[0],
                brokers.get(it[1]), nodes(it[2], brokers), nodes(it[3], brokers), nodes(it[4], brokers))));
        }
        if (at(metadata, 0) != null) {
            // Kafka's cache is a HashMap, and its order shows in partitionsFor() and in RoundRobinPartitioner.
            Map<TopicPartition, PartitionInfo> cache = new HashMap<>(partitions.size());
            for (PartitionInfo info : partitions) cache.put(new TopicPartition(info.topic(), info.partition()), info);
            partitions = cache.values();
        }
        return new Cluster((String) at(metadata, 1), brokers, partitions, brokers.get(at(metadata, 2)));
    }
}
