// Partitions, nodes and ids, and the base of Kafka's exceptions.
package org.apache.kafka.common;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.common.errors.InvalidConfigurationException;

public interface Configurable { void configure(Map<String, ?> configs); }

public class KafkaException extends RuntimeException {
    public KafkaException() {}
    public KafkaException(String message) { super(message); }
    public KafkaException(String message, Throwable cause) { super(message, cause); }
    public KafkaException(Throwable cause) { super(cause); }
}
public class InvalidRecordException extends InvalidConfigurationException {
    public InvalidRecordException(String message) { super(message); }
    public InvalidRecordException(String message, Throwable cause) { super(message); initCause(cause); }
}

public final class TopicPartition implements Serializable {
    private final String topic;
    private final int partition;

    public TopicPartition(String topic, int partition) { this.topic = topic; this.partition = partition; }
    public String topic() { return topic; }
    public int partition() { return partition; }
    public int hashCode() { return 31 * (31 + partition) + Objects.hashCode(topic); }
    public boolean equals(Object other) {
        return other instanceof TopicPartition it && partition == it.partition && Objects.equals(topic, it.topic);
    }
    public String toString() { return topic + "-" + partition; }
}

public class TopicIdPartition {
    private final Uuid id;
    private final TopicPartition partition;

    public TopicIdPartition(Uuid id, TopicPartition partition) { this.id = id; this.partition = partition; }
    public TopicIdPartition(Uuid id, int partition, String topic) { this(id, new TopicPartition(topic, partition)); }
    public Uuid topicId() { return id; }
    public String topic() { return partition.topic(); }
    public int partition() { return partition.partition(); }
    public TopicPartition topicPartition() { return partition; }
    public int hashCode() { return Objects.hash(id, partition); }
    public boolean equals(Object other) {
        return other instanceof TopicIdPartition it && id.equals(it.id) && partition.equals(it.partition);
    }
    public String toString() { return id + ":" + partition; }
}

public class Uuid {
    private final long high, low;

    public Uuid(long high, long low) { this.high = high; this.low = low; }
    public long getMostSignificantBits() { return high; }
    public long getLeastSignificantBits() { return low; }
    public int hashCode() { return Long.hashCode(high ^ low); }
    public boolean equals(Object other) { return other instanceof Uuid it && high == it.high && low == it.low; }
    public String toString() {
        byte[] bytes = ByteBuffer.allocate(16).putLong(high).putLong(low).array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}

public class Node {
    private final int id, port;
    private final String host, rack;
    private final boolean isFenced;

    public Node(int id, String host, int port) { this(id, host, port, null); }
    public Node(int id, String host, int port, String rack) { this(id, host, port, rack, false); }
    public Node(int id, String host, int port, String rack, boolean isFenced) {
        this.id = id; this.host = host; this.port = port; this.rack = rack; this.isFenced = isFenced;
    }
    public static Node noNode() { return new Node(-1, "", -1); }
    public boolean isEmpty() { return host == null || host.isEmpty() || port < 0; }
    public int id() { return id; }
    public String idString() { return String.valueOf(id); }
    public String host() { return host; }
    public int port() { return port; }
    public boolean hasRack() { return rack != null; }
    public String rack() { return rack; }
    public boolean isFenced() { return isFenced; }
    private List<Object> fields() { return Arrays.<Object>asList(host, id, port, rack, isFenced); }
    public int hashCode() { return fields().hashCode(); }
    public boolean equals(Object other) { return other instanceof Node it && fields().equals(it.fields()); }
    public String toString() {
        return host + ":" + port + " (id: " + id + " rack: " + rack + " isFenced: " + isFenced + ")";
    }
}

public class PartitionInfo {
    private final String topic;
    private final int partition;
    private final Node leader;
    private final Node[] replicas, isr, offline;

    public PartitionInfo(String topic, int partition, Node leader, Node[] replicas, Node[] isr) {
        this(topic, partition, leader, replicas, isr, new Node[0]);
    }
    public PartitionInfo(String topic, int partition, Node leader, Node[] replicas, Node[] isr, Node[] offline) {
        this.topic = topic; this.partition = partition; this.leader = leader;
        this.replicas = replicas; this.isr = isr; this.offline = offline;
    }
    public String topic() { return topic; }
    public int partition() { return partition; }
    public Node leader() { return leader; }
    public Node[] replicas() { return replicas; }
    public Node[] inSyncReplicas() { return isr; }
    public Node[] offlineReplicas() { return offline; }
    public int hashCode() {
        int replicasHash = Arrays.hashCode(replicas);
        return Objects.hash(topic, partition, leader, replicasHash, Arrays.hashCode(isr), Arrays.hashCode(offline));
    }
    public boolean equals(Object other) {
        return other instanceof PartitionInfo it && Objects.equals(topic, it.topic) && partition == it.partition
            && Objects.equals(leader, it.leader) && Arrays.equals(replicas, it.replicas) && Arrays.equals(isr, it.isr)
            && Arrays.equals(offline, it.offline);
    }
    public String toString() {
        return "Partition(topic = " + topic + ", partition = " + partition + ", leader = "
            + (leader == null ? "none" : leader.idString()) + ", replicas = " + ids(replicas) + ", isr = " + ids(isr)
            + ", offlineReplicas = " + ids(offline) + ")";
    }
    private static String ids(Node[] nodes) {
        StringJoiner ids = new StringJoiner(",", "[", "]");
        if (nodes != null) for (Node node : nodes) ids.add(node.idString());
        return ids.toString();
    }
}

public final class Cluster {
    private final String id;
    private final Map<Integer, Node> nodes;
    private final Node controller;
    private final Map<String, List<PartitionInfo>> topics = new HashMap<>();
    private final Collection<PartitionInfo> partitions;

    Cluster(String id, Map<Integer, Node> nodes, Collection<PartitionInfo> partitions, Node controller) {
        this.id = id; this.nodes = nodes; this.partitions = partitions; this.controller = controller;
        for (PartitionInfo info : partitions) {
            topics.computeIfAbsent(info.topic(), topic -> new ArrayList<>()).add(info);
        }
    }
    public List<Node> nodes() { return Collections.unmodifiableList(new ArrayList<>(nodes.values())); }
    public Node nodeById(int id) { return nodes.get(id); }
    public Node controller() { return controller; }
    public Set<String> topics() { return Collections.unmodifiableSet(topics.keySet()); }
    public Integer partitionCountForTopic(String topic) {
        return topics.containsKey(topic) ? Integer.valueOf(topics.get(topic).size()) : null;
    }
    public List<PartitionInfo> partitionsForTopic(String topic) {
        return Collections.unmodifiableList(topics.getOrDefault(topic, List.of()));
    }
    public List<PartitionInfo> availablePartitionsForTopic(String topic) {
        List<PartitionInfo> available = new ArrayList<>(partitionsForTopic(topic));
        available.removeIf(info -> info.leader() == null);
        return Collections.unmodifiableList(available);
    }
    public List<PartitionInfo> partitionsForNode(int id) {
        List<PartitionInfo> led = new ArrayList<>(partitions);
        led.removeIf(info -> info.leader() == null || info.leader().id() != id);
        return Collections.unmodifiableList(led);
    }
    public PartitionInfo partition(TopicPartition wanted) {
        for (PartitionInfo it : partitionsForTopic(wanted.topic())) if (it.partition() == wanted.partition()) return it;
        return null;
    }
    public Node leaderFor(TopicPartition wanted) {
        return partition(wanted) == null ? null : partition(wanted).leader();
    }
    public String toString() {
        return "Cluster(id = " + id + ", nodes = " + nodes() + ", partitions = " + partitions + ", controller = "
            + controller + ")";
    }
}

public enum IsolationLevel {
    READ_UNCOMMITTED, READ_COMMITTED;
    public byte id() { return (byte) ordinal(); }
    public String toString() { return name().toLowerCase(); }
}
