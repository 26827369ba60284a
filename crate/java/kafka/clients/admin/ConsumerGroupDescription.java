package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;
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
    public String toString() { Vm.unsupported("ConsumerGroupDescription.toString"); return null; }
}
