package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class ConsumerGroupListing extends Described {
    private final GroupListing group;

    ConsumerGroupListing(GroupListing group) { this.group = group; }
    public String groupId() { return group.groupId(); }
    public Optional<GroupType> type() { return group.type(); }
    public Optional<GroupState> groupState() { return group.groupState(); }
    public boolean isSimpleConsumerGroup() { return group.protocol().isEmpty(); }
    public String toString() {
        return "(groupId='" + groupId() + "', isSimpleConsumerGroup=" + isSimpleConsumerGroup() + ", groupState="
            + groupState() + ", type=" + type() + ")";
    }
    public Optional<ConsumerGroupState> state() { return groupState().map(it -> ConsumerGroupState.parse("" + it)); }
}
