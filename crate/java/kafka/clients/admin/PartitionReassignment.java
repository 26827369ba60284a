package org.apache.kafka.clients.admin;

import java.util.*;

public class PartitionReassignment {
    private final Object[] fields;

    PartitionReassignment(Object[] fields) { this.fields = fields; }
    public List<Integer> replicas() { return brokers(fields[0]); }
    public List<Integer> addingReplicas() { return brokers(fields[1]); }
    public List<Integer> removingReplicas() { return brokers(fields[2]); }
    public String toString() {
        return "PartitionReassignment(replicas=" + replicas() + ", addingReplicas=" + addingReplicas()
            + ", removingReplicas=" + removingReplicas() + ")";
    }

    private static List<Integer> brokers(Object list) {
        List<Integer> ids = new ArrayList<>();
        for (Object id : (Object[]) list) ids.add((Integer) id);
        return Collections.unmodifiableList(ids);
    }
}
