// The admin client's common calls.
package org.apache.kafka.clients.admin;

import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import steplog.*;

public interface Admin extends AutoCloseable {
    static Admin create(Properties properties) { return AdminClient.create(properties); }
    static Admin create(Map<String, Object> configs) { return AdminClient.create(configs); }

    default CreateTopicsResult createTopics(Collection<NewTopic> topics) {
        return createTopics(topics, new CreateTopicsOptions());
    }
    CreateTopicsResult createTopics(Collection<NewTopic> topics, CreateTopicsOptions options);
    default DeleteTopicsResult deleteTopics(Collection<String> topics) {
        return deleteTopics(topics, new DeleteTopicsOptions());
    }
    DeleteTopicsResult deleteTopics(Collection<String> topics, DeleteTopicsOptions options);
    default ListTopicsResult listTopics() { return listTopics(new ListTopicsOptions()); }
    ListTopicsResult listTopics(ListTopicsOptions options);
    DescribeTopicsResult describeTopics(Collection<String> topics);
    default DescribeClusterResult describeCluster() { return describeCluster(new DescribeClusterOptions()); }
    DescribeClusterResult describeCluster(DescribeClusterOptions options);
    CreatePartitionsResult createPartitions(Map<String, NewPartitions> totals);
    DescribeConfigsResult describeConfigs(Collection<ConfigResource> resources);
    AlterConfigsResult incrementalAlterConfigs(Map<ConfigResource, Collection<AlterConfigOp>> changes);
    ListOffsetsResult listOffsets(Map<TopicPartition, OffsetSpec> wanted);
    DeleteRecordsResult deleteRecords(Map<TopicPartition, RecordsToDelete> wanted);
    ListGroupsResult listGroups();
    ListConsumerGroupsResult listConsumerGroups();
    DescribeConsumerGroupsResult describeConsumerGroups(Collection<String> groups);
    DeleteConsumerGroupsResult deleteConsumerGroups(Collection<String> groups);
    default ListConsumerGroupOffsetsResult listConsumerGroupOffsets(String group) {
        return listConsumerGroupOffsets(Map.of(group, new ListConsumerGroupOffsetsSpec()));
    }
    ListConsumerGroupOffsetsResult listConsumerGroupOffsets(Map<String, ListConsumerGroupOffsetsSpec> groups);
    AlterConsumerGroupOffsetsResult alterConsumerGroupOffsets(String group,
        Map<TopicPartition, OffsetAndMetadata> offsets);
    default void close() { close(Duration.ofMillis(Long.MAX_VALUE)); }
    void close(Duration timeout);
    @Removed("close(Duration.ofMillis($2.toMillis($1)))")
    void close(long timeout, java.util.concurrent.TimeUnit unit);
}
