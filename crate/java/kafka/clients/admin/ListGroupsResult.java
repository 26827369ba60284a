package org.apache.kafka.clients.admin;

import java.util.Collection;
import org.apache.kafka.common.KafkaFuture;

public class ListGroupsResult extends ListedResult<GroupListing> {
    ListGroupsResult(KafkaFuture<Collection<GroupListing>> future) { this.future = future; }
}
