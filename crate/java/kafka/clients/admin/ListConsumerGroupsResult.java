package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.common.*;

public class ListConsumerGroupsResult {
    private final KafkaFuture<Collection<ConsumerGroupListing>> future;
    ListConsumerGroupsResult(KafkaFuture<Collection<ConsumerGroupListing>> future) { this.future = future; }
    public KafkaFuture<Collection<ConsumerGroupListing>> all() { return future; }
    public KafkaFuture<Collection<ConsumerGroupListing>> valid() {
        KafkaFuture<Collection<ConsumerGroupListing>> valid = new KafkaFuture<>();
        future.whenComplete((groups, e) -> valid.settle(e == null ? groups : new ArrayList<>(), null));
        return valid;
    }
}
