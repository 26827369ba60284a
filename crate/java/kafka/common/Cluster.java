package org.apache.kafka.common;

import java.util.*;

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
