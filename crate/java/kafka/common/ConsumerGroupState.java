package org.apache.kafka.common;

public enum ConsumerGroupState {
    UNKNOWN, PREPARING_REBALANCE, COMPLETING_REBALANCE, STABLE, DEAD, EMPTY, ASSIGNING, RECONCILING;

    public static ConsumerGroupState parse(String text) {
        GroupState state = GroupState.parse(text);
        return state == GroupState.NOT_READY ? UNKNOWN : valueOf(state.name());
    }
    GroupState successor() { return GroupState.valueOf(name()); }
    public String toString() { return successor().toString(); }
}
