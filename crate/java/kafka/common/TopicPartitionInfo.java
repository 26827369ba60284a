package org.apache.kafka.common;

import java.util.*;

public class TopicPartitionInfo {
    private final int partition;
    private final Node leader;
    private final List<Node> replicas, isr, elr, lastKnownElr;

    TopicPartitionInfo(int partition, Node leader, List<Node> replicas, List<Node> isr, List<Node> elr,
        List<Node> lastKnownElr) {
        this.partition = partition; this.leader = leader; this.replicas = replicas; this.isr = isr;
        this.elr = elr; this.lastKnownElr = lastKnownElr;
    }
    public int partition() { return partition; }
    public Node leader() { return leader; }
    public List<Node> replicas() { return Collections.unmodifiableList(replicas); }
    public List<Node> isr() { return Collections.unmodifiableList(isr); }
    public List<Node> elr() { return Collections.unmodifiableList(elr); }
    public List<Node> lastKnownElr() { return Collections.unmodifiableList(lastKnownElr); }
    public int hashCode() {
        int hash = partition;
        for (Object field : new Object[] {leader, replicas, isr, elr, lastKnownElr}) {
            hash = 31 * hash + Objects.hashCode(field);
        }
        return hash;
    }
    public boolean equals(Object other) { return other instanceof TopicPartitionInfo && toString().equals("" + other); }
    public String toString() {
        return "(partition=" + partition + ", leader=" + leader + ", replicas=" + join(replicas, ", ") + ", isr="
            + join(isr, ", ") + ", elr=" + join(elr, ", ") + ", lastKnownElr=" + join(lastKnownElr, ", ") + ")";
    }
    static String join(Collection<?> items, String separator) {
        StringJoiner joined = new StringJoiner(separator);
        for (Object item : items) joined.add(item.toString());
        return joined.toString();
    }
}
