package org.apache.kafka.clients.consumer;

import java.util.*;

public class ConsumerGroupMetadata {
    private final String groupId, memberId;
    private final int generationId;
    private final Optional<String> instanceId;

    public ConsumerGroupMetadata(String groupId) { this(groupId, -1, "", Optional.empty()); }
    public ConsumerGroupMetadata(String groupId, int generationId, String memberId, Optional<String> instanceId) {
        this.groupId = Objects.requireNonNull(groupId, "group.id can't be null");
        this.generationId = generationId;
        this.memberId = Objects.requireNonNull(memberId, "member.id can't be null");
        this.instanceId = Objects.requireNonNull(instanceId, "group.instance.id can't be null");
    }
    public String groupId() { return groupId; }
    public int generationId() { return generationId; }
    public String memberId() { return memberId; }
    public Optional<String> groupInstanceId() { return instanceId; }
    private List<Object> fields() { return List.<Object>of(groupId, generationId, memberId, instanceId); }
    public int hashCode() { return fields().hashCode(); }
    public boolean equals(Object other) {
        return other instanceof ConsumerGroupMetadata it && fields().equals(it.fields());
    }
    public String toString() {
        return "GroupMetadata(groupId = " + groupId + ", generationId = " + generationId + ", memberId = " + memberId
            + ", groupInstanceId = " + instanceId.orElse("") + ")";
    }
}
