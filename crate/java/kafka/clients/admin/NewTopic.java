package org.apache.kafka.clients.admin;

import java.util.*;
import steplog.*;

public class NewTopic extends Described {
    private final String name;
    private Optional<Integer> partitions = Optional.empty();
    private Optional<Short> replicas = Optional.empty();
    private Map<Integer, List<Integer>> assignments;
    private Map<String, String> configs;

    public NewTopic(String name, int partitions, short replicas) {
        this(name, Optional.of(partitions), Optional.of(replicas));
    }
    public NewTopic(String name, Optional<Integer> partitions, Optional<Short> replicas) {
        this.name = name; this.partitions = partitions; this.replicas = replicas;
    }
    public NewTopic(String name, Map<Integer, List<Integer>> assignments) {
        this.name = name; this.assignments = Collections.unmodifiableMap(assignments);
    }
    public String name() { return name; }
    public int numPartitions() { return partitions.orElse(-1); }
    public short replicationFactor() { return replicas.orElse((short) -1); }
    public Map<Integer, List<Integer>> replicasAssignments() { return assignments; }
    public NewTopic configs(Map<String, String> configs) { this.configs = configs; return this; }
    public Map<String, String> configs() { return configs; }
    public int hashCode() { return Objects.hash(name, partitions, replicas, assignments, configs); }
    public String toString() {
        return "(name=" + name + ", numPartitions=" + (partitions.isPresent() ? "" + partitions.get() : "default")
            + ", replicationFactor=" + (replicas.isPresent() ? "" + replicas.get() : "default")
            + ", replicasAssignments=" + assignments + ", configs=" + configs + ")";
    }
    Object fields() {
        Object[] assigned = new Object[assignments == null ? 0 : assignments.size()];
        for (int i = 0; i < assigned.length; i++) {
            if (!assignments.containsKey(i)) Vm.unsupported("a replica assignment that omits a partition");
            assigned[i] = assignments.get(i).toArray();
        }
        Object[] entries = configs == null ? Wire.list() : Wire.ofStrings(configs);
        return Wire.list(name, numPartitions(), (int) replicationFactor(), assigned, entries);
    }
}
