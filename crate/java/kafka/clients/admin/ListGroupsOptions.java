package org.apache.kafka.clients.admin;

import java.util.Set;
import org.apache.kafka.common.*;

public class ListGroupsOptions extends AbstractOptions<ListGroupsOptions> {
    private Set<GroupState> groupStates = Set.of();
    private Set<GroupType> types = Set.of();
    private Set<String> protocols = Set.of();
    public ListGroupsOptions inGroupStates(Set<GroupState> values) { groupStates = copy(values); return this; }
    public Set<GroupState> groupStates() { return groupStates; }
    public ListGroupsOptions withTypes(Set<GroupType> values) { types = copy(values); return this; }
    public Set<GroupType> types() { return types; }
    public ListGroupsOptions withProtocolTypes(Set<String> values) { protocols = copy(values); return this; }
    public Set<String> protocolTypes() { return protocols; }
    public static ListGroupsOptions forConsumerGroups() {
        return of(GroupType.CLASSIC, GroupType.CONSUMER).withProtocolTypes(Set.of("", "consumer"));
    }
    public static ListGroupsOptions forShareGroups() { return of(GroupType.SHARE); }
    public static ListGroupsOptions forStreamsGroups() { return of(GroupType.STREAMS); }

    private static ListGroupsOptions of(GroupType... types) { return new ListGroupsOptions().withTypes(Set.of(types)); }
    private static <E> Set<E> copy(Set<E> values) { return values == null ? Set.of() : Set.copyOf(values); }
    private static boolean allows(Set<?> values, Object value) { return values.isEmpty() || values.contains(value); }
    boolean selects(GroupListing it) {
        return allows(groupStates, it.state) && allows(types, it.type) && allows(protocols, it.protocol);
    }
}
