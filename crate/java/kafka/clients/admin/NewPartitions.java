package org.apache.kafka.clients.admin;

import java.util.List;

public class NewPartitions {
    private final int total;
    private final List<List<Integer>> replicas;
    private NewPartitions(int total, List<List<Integer>> replicas) { this.total = total; this.replicas = replicas; }
    public static NewPartitions increaseTo(int total) { return increaseTo(total, null); }
    public static NewPartitions increaseTo(int total, List<List<Integer>> ids) { return new NewPartitions(total, ids); }
    public int totalCount() { return total; }
    public List<List<Integer>> assignments() { return replicas; }
    public String toString() { return "(totalCount=" + total + ", newAssignments=" + replicas + ")"; }
}
