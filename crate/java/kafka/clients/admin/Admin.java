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
    default DeleteTopicsResult deleteTopics(TopicCollection topics) { return deleteTopics(topics.names); }
    default DeleteTopicsResult deleteTopics(TopicCollection topics, DeleteTopicsOptions options) {
        return deleteTopics(topics.names, options);
    }
    default ListTopicsResult listTopics() { return listTopics(new ListTopicsOptions()); }
    ListTopicsResult listTopics(ListTopicsOptions options);
    default DescribeTopicsResult describeTopics(Collection<String> topics) {
        return describeTopics(topics, new DescribeTopicsOptions());
    }
    DescribeTopicsResult describeTopics(Collection<String> topics, DescribeTopicsOptions options);
    default DescribeTopicsResult describeTopics(TopicCollection topics) { return describeTopics(topics.names); }
    default DescribeTopicsResult describeTopics(TopicCollection topics, DescribeTopicsOptions options) {
        return describeTopics(topics.names, options);
    }
    default DescribeClusterResult describeCluster() { return describeCluster(new DescribeClusterOptions()); }
    DescribeClusterResult describeCluster(DescribeClusterOptions options);
    default CreatePartitionsResult createPartitions(Map<String, NewPartitions> totals) {
        return createPartitions(totals, new CreatePartitionsOptions());
    }
    CreatePartitionsResult createPartitions(Map<String, NewPartitions> totals, CreatePartitionsOptions options);
    default DescribeConfigsResult describeConfigs(Collection<ConfigResource> resources) {
        return describeConfigs(resources, new DescribeConfigsOptions());
    }
    DescribeConfigsResult describeConfigs(Collection<ConfigResource> resources, DescribeConfigsOptions options);
    default AlterConfigsResult incrementalAlterConfigs(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
        return incrementalAlterConfigs(changes, new AlterConfigsOptions());
    }
    AlterConfigsResult incrementalAlterConfigs(
        Map<ConfigResource, Collection<AlterConfigOp>> changes, AlterConfigsOptions options);
    default ListOffsetsResult listOffsets(Map<TopicPartition, OffsetSpec> wanted) {
        return listOffsets(wanted, new ListOffsetsOptions());
    }
    ListOffsetsResult listOffsets(Map<TopicPartition, OffsetSpec> wanted, ListOffsetsOptions options);
    default DeleteRecordsResult deleteRecords(Map<TopicPartition, RecordsToDelete> wanted) {
        return deleteRecords(wanted, new DeleteRecordsOptions());
    }
    DeleteRecordsResult deleteRecords(Map<TopicPartition, RecordsToDelete> wanted, DeleteRecordsOptions options);
    default ListGroupsResult listGroups() {
        return listGroups(new ListGroupsOptions());
    }
    ListGroupsResult listGroups(ListGroupsOptions options);
    default ListConsumerGroupsResult listConsumerGroups() {
        return listConsumerGroups(new ListConsumerGroupsOptions());
    }
    ListConsumerGroupsResult listConsumerGroups(ListConsumerGroupsOptions options);
    default DescribeConsumerGroupsResult describeConsumerGroups(Collection<String> groups) {
        return describeConsumerGroups(groups, new DescribeConsumerGroupsOptions());
    }
    DescribeConsumerGroupsResult describeConsumerGroups(
        Collection<String> groups, DescribeConsumerGroupsOptions options);
    default DeleteConsumerGroupsResult deleteConsumerGroups(Collection<String> groups) {
        return deleteConsumerGroups(groups, new DeleteConsumerGroupsOptions());
    }
    DeleteConsumerGroupsResult deleteConsumerGroups(Collection<String> groups, DeleteConsumerGroupsOptions options);
    default ListConsumerGroupOffsetsResult listConsumerGroupOffsets(String group) {
        return listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions());
    }
    default ListConsumerGroupOffsetsResult listConsumerGroupOffsets(
        String group, ListConsumerGroupOffsetsOptions options) {
        return listConsumerGroupOffsets(Map.of(group, new ListConsumerGroupOffsetsSpec()), options);
    }
    default ListConsumerGroupOffsetsResult listConsumerGroupOffsets(Map<String, ListConsumerGroupOffsetsSpec> groups) {
        return listConsumerGroupOffsets(groups, new ListConsumerGroupOffsetsOptions());
    }
    ListConsumerGroupOffsetsResult listConsumerGroupOffsets(
        Map<String, ListConsumerGroupOffsetsSpec> groups, ListConsumerGroupOffsetsOptions options);
    default AlterConsumerGroupOffsetsResult alterConsumerGroupOffsets(
        String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        return alterConsumerGroupOffsets(group, offsets, new AlterConsumerGroupOffsetsOptions());
    }
    AlterConsumerGroupOffsetsResult alterConsumerGroupOffsets(
        String group, Map<TopicPartition, OffsetAndMetadata> offsets, AlterConsumerGroupOffsetsOptions options);
    default AlterPartitionReassignmentsResult alterPartitionReassignments(
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets) {
        return alterPartitionReassignments(targets, new AlterPartitionReassignmentsOptions());
    }
    AlterPartitionReassignmentsResult alterPartitionReassignments(
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets, AlterPartitionReassignmentsOptions options);
    default ListPartitionReassignmentsResult listPartitionReassignments() {
        return listPartitionReassignments(new ListPartitionReassignmentsOptions());
    }
    default ListPartitionReassignmentsResult listPartitionReassignments(ListPartitionReassignmentsOptions options) {
        return listPartitionReassignments(Optional.<Set<TopicPartition>>empty(), options);
    }
    default ListPartitionReassignmentsResult listPartitionReassignments(Set<TopicPartition> partitions) {
        return listPartitionReassignments(partitions, new ListPartitionReassignmentsOptions());
    }
    default ListPartitionReassignmentsResult listPartitionReassignments(
        Set<TopicPartition> partitions, ListPartitionReassignmentsOptions options) {
        return listPartitionReassignments(Optional.of(partitions), options);
    }
    ListPartitionReassignmentsResult listPartitionReassignments(
        Optional<Set<TopicPartition>> partitions, ListPartitionReassignmentsOptions options);
    default DescribeProducersResult describeProducers(Collection<TopicPartition> partitions) {
        return describeProducers(partitions, new DescribeProducersOptions());
    }
    DescribeProducersResult describeProducers(Collection<TopicPartition> partitions, DescribeProducersOptions options);
    default DescribeTransactionsResult describeTransactions(Collection<String> ids) {
        return describeTransactions(ids, new DescribeTransactionsOptions());
    }
    DescribeTransactionsResult describeTransactions(Collection<String> ids, DescribeTransactionsOptions options);
    default void close() { close(Duration.ofMillis(Long.MAX_VALUE)); }
    void close(Duration timeout);
    @Removed("close(Duration.ofMillis($2.toMillis($1)))")
    void close(long timeout, java.util.concurrent.TimeUnit unit);
}
