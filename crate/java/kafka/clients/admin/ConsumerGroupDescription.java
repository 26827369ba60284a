package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.AclOperation;
import steplog.*;

public class ConsumerGroupDescription extends Described {
    private final String id;
    private final Object[] fields;
    private final Node coordinator;

    ConsumerGroupDescription(String id, Object[] fields, Map<Integer, Node> brokers) {
        Node node = brokers.get(fields[0]);
        this.id = id; this.fields = fields; coordinator = new Node(node.id(), node.host(), node.port());
    }
    public String groupId() { return id; }
    public Node coordinator() { return coordinator; }
    public GroupType type() { return GroupType.parse((String) fields[1]); }
    public GroupState groupState() { return GroupState.parse((String) fields[2]); }
    public String partitionAssignor() { return (String) fields[3]; }
    public Optional<Integer> groupEpoch() { return Optional.ofNullable((Integer) fields[4]); }
    public Collection<MemberDescription> members() { return Wire.read(fields[5], it -> new MemberDescription(it)); }
    public ConsumerGroupState state() { return ConsumerGroupState.parse((String) fields[2]); }
    public boolean isSimpleConsumerGroup() { return (Boolean) fields[6]; }
    public Optional<Integer> targetAssignmentEpoch() { return Optional.ofNullable((Integer) fields[7]); }
    /** Null, as in Kafka unless they are requested. */
    public Set<AclOperation> authorizedOperations() { return null; }
    public String toString() {
        return "(groupId=" + id + ", isSimpleConsumerGroup=" + fields[6] + ", members="
            + TopicPartitionInfo.join(members(), ",") + ", partitionAssignor=" + fields[3] + ", type=" + type()
            + ", groupState=" + groupState() + ", coordinator=" + coordinator + ", authorizedOperations=null"
            + ", groupEpoch=" + fields[4] + ", targetAssignmentEpoch=" + fields[7] + ")";
    }
}
