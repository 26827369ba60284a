package org.apache.kafka.common;

import java.util.*;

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
