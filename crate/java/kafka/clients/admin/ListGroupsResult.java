package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class ListGroupsResult {
    private final KafkaFuture<Collection<GroupListing>> future;
    ListGroupsResult(KafkaFuture<Collection<GroupListing>> future) { this.future = future; }
    public KafkaFuture<Collection<GroupListing>> all() { return future; }
}
