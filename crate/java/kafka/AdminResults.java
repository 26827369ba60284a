// The options and results of the admin client's calls.
package org.apache.kafka.clients.admin;

import java.util.*;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;

public abstract class AbstractOptions<T extends AbstractOptions> {
    private Integer timeoutMs;
    public T timeoutMs(Integer timeoutMs) { this.timeoutMs = timeoutMs; return (T) this; }
    public Integer timeoutMs() { return timeoutMs; }
}
public class CreateTopicsOptions extends AbstractOptions<CreateTopicsOptions> {}
public class DeleteTopicsOptions extends AbstractOptions<DeleteTopicsOptions> {}
public class DescribeClusterOptions extends AbstractOptions<DescribeClusterOptions> {}
public class ListConsumerGroupOffsetsSpec {}
public class ListTopicsOptions extends AbstractOptions<ListTopicsOptions> {
    private boolean listInternal;
    public ListTopicsOptions listInternal(boolean listInternal) { this.listInternal = listInternal; return this; }
    public boolean shouldListInternal() { return listInternal; }
}

abstract class KeyedResult<K, V> {
    Map<K, KafkaFuture<V>> futures;

    KafkaFuture<Void> allDone() { return KafkaFuture.allOf(futures.values().toArray(new KafkaFuture<?>[0])); }
    KafkaFuture<Map<K, V>> allValues() {
        return allDone().thenApply(done -> {
            Map<K, V> values = new HashMap<>(futures.size());
            futures.forEach((key, future) -> values.put(key, future.value));
            return values;
        });
    }
}
public class CreateTopicsResult extends KeyedResult<String, Void> {
    CreateTopicsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> values() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
public class DeleteTopicsResult extends KeyedResult<String, Void> {
    DeleteTopicsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> topicNameValues() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
public class CreatePartitionsResult extends KeyedResult<String, Void> {
    CreatePartitionsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> values() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
public class DeleteConsumerGroupsResult extends KeyedResult<String, Void> {
    DeleteConsumerGroupsResult(Map<String, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<Void>> deletedGroups() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
public class AlterConfigsResult extends KeyedResult<ConfigResource, Void> {
    AlterConfigsResult(Map<ConfigResource, KafkaFuture<Void>> futures) { this.futures = futures; }
    public Map<ConfigResource, KafkaFuture<Void>> values() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
public class DeleteRecordsResult extends KeyedResult<TopicPartition, DeletedRecords> {
    DeleteRecordsResult(Map<TopicPartition, KafkaFuture<DeletedRecords>> futures) { this.futures = futures; }
    public Map<TopicPartition, KafkaFuture<DeletedRecords>> lowWatermarks() { return futures; }
    public KafkaFuture<Void> all() { return allDone(); }
}
public class DescribeTopicsResult extends KeyedResult<String, TopicDescription> {
    DescribeTopicsResult(Map<String, KafkaFuture<TopicDescription>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<TopicDescription>> topicNameValues() { return futures; }
    public KafkaFuture<Map<String, TopicDescription>> allTopicNames() { return allValues(); }
}
public class DescribeConfigsResult extends KeyedResult<ConfigResource, Config> {
    DescribeConfigsResult(Map<ConfigResource, KafkaFuture<Config>> futures) { this.futures = futures; }
    public Map<ConfigResource, KafkaFuture<Config>> values() { return futures; }
    public KafkaFuture<Map<ConfigResource, Config>> all() { return allValues(); }
}
public class DescribeConsumerGroupsResult extends KeyedResult<String, ConsumerGroupDescription> {
    DescribeConsumerGroupsResult(Map<String, KafkaFuture<ConsumerGroupDescription>> futures) { this.futures = futures; }
    public Map<String, KafkaFuture<ConsumerGroupDescription>> describedGroups() { return futures; }
    public KafkaFuture<Map<String, ConsumerGroupDescription>> all() { return allValues(); }
}
public class ListConsumerGroupOffsetsResult extends KeyedResult<String, Map<TopicPartition, OffsetAndMetadata>> {
    ListConsumerGroupOffsetsResult(Map<String, KafkaFuture<Map<TopicPartition,
        OffsetAndMetadata>>> futures) { this.futures = futures; }
    public KafkaFuture<Map<String, Map<TopicPartition, OffsetAndMetadata>>> all() { return allValues(); }
    public KafkaFuture<Map<TopicPartition, OffsetAndMetadata>> partitionsToOffsetAndMetadata() {
        if (futures.size() == 1) return futures.values().iterator().next();
        throw new IllegalStateException("Offsets from multiple consumer groups were requested. "
            + "Use partitionsToOffsetAndMetadata(groupId) instead to get future for a specific group.");
    }
    public KafkaFuture<Map<TopicPartition, OffsetAndMetadata>> partitionsToOffsetAndMetadata(String group) {
        if (futures.containsKey(group)) return futures.get(group);
        throw new IllegalArgumentException("Offsets for consumer group '" + group + "' were not requested.");
    }
}
public class ListOffsetsResult extends KeyedResult<TopicPartition, ListOffsetsResult.ListOffsetsResultInfo> {
    ListOffsetsResult(Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> futures) { this.futures = futures; }
    public KafkaFuture<Map<TopicPartition, ListOffsetsResultInfo>> all() { return allValues(); }
    public KafkaFuture<ListOffsetsResultInfo> partitionResult(TopicPartition partition) {
        if (futures.containsKey(partition)) return futures.get(partition);
        throw new IllegalArgumentException("List Offsets for partition \"" + partition + "\" was not attempted");
    }

    public static class ListOffsetsResultInfo {
        private final long offset, timestamp;
        private final Optional<Integer> epoch;

        public ListOffsetsResultInfo(long offset, long timestamp, Optional<Integer> epoch) {
            this.offset = offset; this.timestamp = timestamp; this.epoch = epoch;
        }
        public long offset() { return offset; }
        public long timestamp() { return timestamp; }
        public Optional<Integer> leaderEpoch() { return epoch; }
        public String toString() {
            return "ListOffsetsResultInfo(offset=" + offset + ", timestamp=" + timestamp + ", leaderEpoch=" + epoch
                + ")";
        }
    }
}
public class AlterConsumerGroupOffsetsResult {
    private final KafkaFuture<Void> future;
    AlterConsumerGroupOffsetsResult(KafkaFuture<Void> future) { this.future = future; }
    public KafkaFuture<Void> all() { return future; }
}
public class ListTopicsResult {
    private final KafkaFuture<Map<String, TopicListing>> future;
    ListTopicsResult(KafkaFuture<Map<String, TopicListing>> future) { this.future = future; }
    public KafkaFuture<Map<String, TopicListing>> namesToListings() { return future; }
    public KafkaFuture<Collection<TopicListing>> listings() { return future.thenApply(topics -> topics.values()); }
    public KafkaFuture<Set<String>> names() { return future.thenApply(topics -> topics.keySet()); }
}
public class ListGroupsResult {
    private final KafkaFuture<Collection<GroupListing>> future;
    ListGroupsResult(KafkaFuture<Collection<GroupListing>> future) { this.future = future; }
    public KafkaFuture<Collection<GroupListing>> all() { return future; }
}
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
public class DescribeClusterResult {
    private final KafkaFuture<Collection<Node>> nodes;
    private final KafkaFuture<Node> controller;
    private final KafkaFuture<String> id;

    DescribeClusterResult(KafkaFuture<Collection<Node>> nodes, KafkaFuture<Node> controller, KafkaFuture<String> id) {
        this.nodes = nodes; this.controller = controller; this.id = id;
    }
    public KafkaFuture<Collection<Node>> nodes() { return nodes; }
    public KafkaFuture<Node> controller() { return controller; }
    public KafkaFuture<String> clusterId() { return id; }
}
