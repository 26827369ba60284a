package org.apache.kafka.clients.admin;

import java.util.Collection;
import org.apache.kafka.common.KafkaFuture;

public class ListConsumerGroupsResult extends ListedResult<ConsumerGroupListing> {
    ListConsumerGroupsResult(KafkaFuture<Collection<ConsumerGroupListing>> future) { this.future = future; }
}
