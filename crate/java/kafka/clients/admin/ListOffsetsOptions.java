package org.apache.kafka.clients.admin;

import org.apache.kafka.common.IsolationLevel;

public class ListOffsetsOptions extends AbstractOptions<ListOffsetsOptions> {
    private final IsolationLevel level;
    public ListOffsetsOptions() { this(IsolationLevel.READ_UNCOMMITTED); }
    public ListOffsetsOptions(IsolationLevel level) { this.level = level; }
    public IsolationLevel isolationLevel() { return level; }
}
