package org.apache.kafka.clients.admin;

import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.*;

public class ListConsumerGroupsOptions extends AbstractOptions<ListConsumerGroupsOptions> {
    final ListGroupsOptions filter = ListGroupsOptions.forConsumerGroups().withTypes(null);
    public ListConsumerGroupsOptions inGroupStates(Set<GroupState> all) { filter.inGroupStates(all); return this; }
    public Set<GroupState> groupStates() { return filter.groupStates(); }
    public ListConsumerGroupsOptions withTypes(Set<GroupType> all) { filter.withTypes(all); return this; }
    public Set<GroupType> types() { return filter.types(); }
    public ListConsumerGroupsOptions inStates(Set<ConsumerGroupState> all) {
        return inGroupStates(all == null ? null : all.stream().map(it -> it.successor()).collect(Collectors.toSet()));
    }
    public Set<ConsumerGroupState> states() {
        return groupStates().stream().map(it -> ConsumerGroupState.parse("" + it)).collect(Collectors.toSet());
    }
}
