package org.apache.kafka.clients.admin;

public class ListConsumerGroupOffsetsOptions extends AbstractOptions<ListConsumerGroupOffsetsOptions> {
    private boolean requireStable;
    public ListConsumerGroupOffsetsOptions requireStable(boolean value) { requireStable = value; return this; }
    public boolean requireStable() { return requireStable; }
}
