package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class GroupListing extends Described {
    private final String id, protocol;
    private final GroupType type;
    private final GroupState state;

    GroupListing(Object[] it) {
        id = (String) it[0]; type = GroupType.parse((String) it[1]);
        protocol = (String) it[2]; state = GroupState.parse((String) it[3]);
    }
    public String groupId() { return id; }
    public Optional<GroupType> type() { return Optional.of(type); }
    public String protocol() { return protocol; }
    public Optional<GroupState> groupState() { return Optional.of(state); }
    public boolean isSimpleConsumerGroup() { return type == GroupType.CLASSIC && protocol.isEmpty(); }
    public String toString() {
        return "(groupId='" + id + "', type=" + type + ", protocol='" + protocol + "', groupState=" + state + ")";
    }
}
