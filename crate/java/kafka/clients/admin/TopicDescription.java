package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.AclOperation;

public class TopicDescription extends Described {
    private final TopicListing topic;
    private final List<TopicPartitionInfo> partitions;

    TopicDescription(TopicListing topic, List<TopicPartitionInfo> all) { this.topic = topic; partitions = all; }
    public String name() { return topic.name(); }
    public Uuid topicId() { return topic.topicId(); }
    public boolean isInternal() { return topic.isInternal(); }
    public List<TopicPartitionInfo> partitions() { return partitions; }
    public int hashCode() { return Objects.hash(name(), isInternal(), partitions, null); }
    public String toString() {
        return "(name=" + name() + ", internal=" + isInternal() + ", partitions="
            + TopicPartitionInfo.join(partitions, ",")
            + ", authorizedOperations=null)";
    }
    /** Null, as in Kafka unless they are requested. */
    public Set<AclOperation> authorizedOperations() { return null; }
}
