package org.apache.kafka.clients.admin;

import org.apache.kafka.common.*;

public class TopicListing {
    private final String name;
    private final Uuid id;
    private final boolean internal;

    public TopicListing(String name, Uuid id, boolean internal) {
        this.name = name; this.id = id; this.internal = internal;
    }
    public String name() { return name; }
    public Uuid topicId() { return id; }
    public boolean isInternal() { return internal; }
    public String toString() { return "(name=" + name + ", topicId=" + id + ", internal=" + internal + ")"; }
}
