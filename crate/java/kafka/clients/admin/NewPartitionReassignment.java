package org.apache.kafka.clients.admin;

import java.util.List;

public class NewPartitionReassignment {
    private final List<Integer> targetReplicas;

    public NewPartitionReassignment(List<Integer> targetReplicas) {
        if (targetReplicas == null || targetReplicas.isEmpty()) {
            throw new IllegalArgumentException("Cannot create a new partition reassignment without any replicas");
        }
        this.targetReplicas = List.copyOf(targetReplicas);
    }
    public List<Integer> targetReplicas() { return targetReplicas; }
}
