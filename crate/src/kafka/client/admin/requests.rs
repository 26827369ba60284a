//! Builds the requests that both admin commands and the tools send, and reads the responses that both need.

use crate::kafka::client::group_offsets;
use crate::kafka::client::topics::{by_topic, indexes_by_topic};
use crate::protocol::node::{GroupMetadata, NewTopic, PartitionReassignment, TopicPartition};
use crate::protocol::wire::messages::configs::{
    DescribeConfigsRequest, DescribeConfigsResource, IncrementalAlterConfigsRequest, IncrementalAlterConfigsResource,
    IncrementalAlterableConfig,
};
use crate::protocol::wire::messages::create_topics::{
    CreatableReplicaAssignment, CreatableTopic, CreatableTopicConfig, CreateTopicsRequest,
};
use crate::protocol::wire::messages::delete_records::{
    DeleteRecordsPartition, DeleteRecordsRequest, DeleteRecordsTopic,
};
use crate::protocol::wire::messages::delete_topics::{DeleteTopicState, DeleteTopicsRequest};
use crate::protocol::wire::messages::describe_quorum::{AskedPartition, AskedTopic, DescribeQuorumRequest};
use crate::protocol::wire::messages::describe_topic_partitions::{DescribeTopicPartitionsRequest, TopicRequest};
use crate::protocol::wire::messages::elect_leaders::{ElectLeadersRequest, TopicPartitions};
use crate::protocol::wire::messages::list_offsets::{ListOffsetsPartition, ListOffsetsRequest, ListOffsetsTopic};
use crate::protocol::wire::messages::offset_commit::OffsetCommitRequest;
use crate::protocol::wire::messages::reassignments::{
    AlterPartitionReassignmentsRequest, ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse,
    ListPartitionReassignmentsTopics, ReassignablePartition, ReassignableTopic,
};

/// Timestamps of ListOffsets.
pub(crate) const LATEST: i64 = -1;
pub(crate) const EARLIEST: i64 = -2;

/// A consumer's `replica_id`.
pub(super) const CONSUMER: i32 = -1;

/// `AlterConfigOp.OpType`.
const SET: i8 = 0;
const DELETE: i8 = 1;

/// A key with its new value, or with `None` to delete it.
pub(crate) type ConfigChange<'a> = (&'a str, Option<&'a str>);

pub(crate) fn create_topics(topics: &[NewTopic], timeout_ms: i32) -> CreateTopicsRequest {
    CreateTopicsRequest { topics: topics.iter().map(creatable).collect(), timeout_ms, ..Default::default() }
}

fn creatable(topic: &NewTopic) -> CreatableTopic {
    let config = |(name, value): &(String, String)| CreatableTopicConfig {
        name: name.clone(),
        value: Some(value.clone()),
        ..Default::default()
    };
    let replicas = |(partition_index, broker_ids): (i32, &Vec<i32>)| CreatableReplicaAssignment {
        partition_index,
        broker_ids: broker_ids.clone(),
        ..Default::default()
    };

    // With an explicit assignment, Kafka requires the partition count and the replication factor to be −1.
    let is_assigned = !topic.assignment.is_empty();
    CreatableTopic {
        name: topic.name.clone(),
        num_partitions: if is_assigned { -1 } else { topic.partitions },
        replication_factor: if is_assigned { -1 } else { topic.replication_factor },
        assignments: (0..).zip(&topic.assignment).map(replicas).collect(),
        configs: topic.configs.iter().map(config).collect(),
        ..Default::default()
    }
}

/// Builds a DeleteTopics request for version 6 and later.
pub(crate) fn delete_topics(names: &[String], timeout_ms: i32) -> DeleteTopicsRequest {
    let topics = names
        .iter()
        .map(|name| DeleteTopicState { name: Some(name.clone()), ..Default::default() });
    DeleteTopicsRequest { topics: topics.collect(), timeout_ms, ..Default::default() }
}

pub(crate) fn describe_topic_partitions(names: &[String]) -> DescribeTopicPartitionsRequest {
    let topics = names
        .iter()
        .map(|name| TopicRequest { name: name.clone(), ..Default::default() });
    DescribeTopicPartitionsRequest { topics: topics.collect(), ..Default::default() }
}

pub(crate) fn describe_configs(resource_type: i8, names: &[String], include_synonyms: bool) -> DescribeConfigsRequest {
    let resource =
        |name: &String| DescribeConfigsResource { resource_type, resource_name: name.clone(), ..Default::default() };
    DescribeConfigsRequest { resources: names.iter().map(resource).collect(), include_synonyms, ..Default::default() }
}

/// Builds an IncrementalAlterConfigs request. A deleted key has the value `deleted_value`: commands send null, and
/// tools an empty string.
pub(crate) fn alter_configs(
    resource_type: i8,
    name: &str,
    changes: &[ConfigChange<'_>],
    deleted_value: Option<&str>,
) -> IncrementalAlterConfigsRequest {
    let configs = changes.iter().map(|&(key, value)| IncrementalAlterableConfig {
        name: key.to_owned(),
        config_operation: if value.is_some() { SET } else { DELETE },
        value: value.or(deleted_value).map(str::to_owned),
        ..Default::default()
    });

    let resource_name = name.to_owned();
    let configs = configs.collect();
    let resource = IncrementalAlterConfigsResource { resource_type, resource_name, configs, ..Default::default() };
    IncrementalAlterConfigsRequest { resources: vec![resource], ..Default::default() }
}

pub(crate) fn describe_quorum() -> DescribeQuorumRequest {
    let partitions = vec![AskedPartition::default()];
    let topic = AskedTopic { topic_name: "__cluster_metadata".to_owned(), partitions, ..Default::default() };
    DescribeQuorumRequest { topics: vec![topic], ..Default::default() }
}

/// Builds an ElectLeaders request for `partitions`, or with `None` for all partitions.
pub(crate) fn elect_leaders(
    partitions: Option<&[TopicPartition]>,
    unclean: bool,
    timeout_ms: i32,
) -> ElectLeadersRequest {
    let topic = |topic, partitions| TopicPartitions { topic, partitions, ..Default::default() };
    let topic_partitions = partitions.map(|partitions| indexes_by_topic(partitions, topic));
    ElectLeadersRequest { election_type: unclean.into(), topic_partitions, timeout_ms, ..Default::default() }
}

/// Builds a DeleteRecords request. `offsets` pairs each partition with the first offset to keep.
pub(crate) fn delete_records(offsets: &[(&TopicPartition, i64)], timeout_ms: i32) -> DeleteRecordsRequest {
    let entries = offsets.iter().map(|&(partition, offset)| {
        (partition, DeleteRecordsPartition { partition_index: partition.partition, offset, ..Default::default() })
    });
    let topics = by_topic(entries, |name, partitions| DeleteRecordsTopic { name, partitions, ..Default::default() });
    DeleteRecordsRequest { topics, timeout_ms, ..Default::default() }
}

/// Builds a reassignment request. `targets` pairs each partition with its new replicas, or with `None` to cancel.
pub(crate) fn reassign(
    targets: &[(&TopicPartition, Option<&Vec<i32>>)],
    timeout_ms: i32,
) -> AlterPartitionReassignmentsRequest {
    let entries = targets.iter().map(|&(partition, replicas)| {
        let replicas = replicas.cloned();
        (partition, ReassignablePartition { partition_index: partition.partition, replicas, ..Default::default() })
    });
    let topics = by_topic(entries, |name, partitions| ReassignableTopic { name, partitions, ..Default::default() });
    AlterPartitionReassignmentsRequest { topics, timeout_ms, ..Default::default() }
}

/// Asks for the reassignments of these partitions, or with `None` of all.
pub(super) fn list_reassignments(
    partitions: Option<&[TopicPartition]>,
    timeout_ms: i32,
) -> ListPartitionReassignmentsRequest {
    let topics = partitions.map(|partitions| {
        let entries = partitions.iter().map(|partition| (partition, partition.partition));
        by_topic(entries, |name, partition_indexes| ListPartitionReassignmentsTopics {
            name,
            partition_indexes,
            ..Default::default()
        })
    });
    ListPartitionReassignmentsRequest { topics, timeout_ms, ..Default::default() }
}

pub(crate) fn ongoing_reassignments(
    response: ListPartitionReassignmentsResponse,
) -> Vec<(TopicPartition, PartitionReassignment)> {
    let mut reassignments = Vec::new();
    for topic in response.topics {
        for ongoing in topic.partitions {
            let partition = TopicPartition { topic: topic.name.clone(), partition: ongoing.partition_index };
            let reassignment = PartitionReassignment {
                replicas: ongoing.replicas,
                adding: ongoing.adding_replicas,
                removing: ongoing.removing_replicas,
            };
            reassignments.push((partition, reassignment));
        }
    }
    reassignments
}

/// Builds a ListOffsets request as a `read_uncommitted` consumer sends it.
pub(crate) fn list_offsets(partitions: &[TopicPartition], timestamp: i64, timeout_ms: i32) -> ListOffsetsRequest {
    let entries = partitions.iter().map(|partition| {
        (partition, ListOffsetsPartition { partition_index: partition.partition, timestamp, ..Default::default() })
    });
    let topics = by_topic(entries, |name, partitions| ListOffsetsTopic { name, partitions, ..Default::default() });
    ListOffsetsRequest { replica_id: CONSUMER, topics, timeout_ms, ..Default::default() }
}

pub(crate) fn alter_group_offsets(group: &str, offsets: &[(TopicPartition, i64)]) -> OffsetCommitRequest {
    let offsets = offsets
        .iter()
        .map(|(partition, offset)| (partition.clone(), (*offset).into()));
    group_offsets::commit_request(GroupMetadata::new(group.to_owned()), &offsets.collect())
}
