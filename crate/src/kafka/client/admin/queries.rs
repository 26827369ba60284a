//! The admin commands that read the cluster's metadata or a partition's log.
//!
//! Two of them have no equivalent in Kafka's Admin API: listing the offsets of a specific replica, as Kafka's debugging
//! tools do, and fetching from a specific replica, as consumers fetch from followers.

use std::slice;

use bytes::Bytes;

use super::attempt::{Attempt, Attempted, Failure, check, retry_if_possible};
use super::commands::{check_final, first, send};
use super::outgoing::Route;
use super::requests;
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::metadata::describe_response;
use crate::kafka::client::topics;
use crate::protocol::disk::Slice;
use crate::protocol::node::{
    ActiveProducer, ClusterMetadata, Exception, GroupListing, OffsetAndTimestamp, OffsetSource, PartitionInfo,
    PartitionState, QuorumState, ReplicaRead, Reply, TopicDescription, TopicPartition,
};
use crate::protocol::wire::messages::administration::describe_producers::{
    DescribeProducersRequest, DescribeProducersResponse, TopicRequest,
};
use crate::protocol::wire::messages::describe_quorum::{DescribeQuorumResponse, ReplicaState};
use crate::protocol::wire::messages::describe_topic_partitions::{
    DescribeTopicPartitionsResponse, DescribeTopicPartitionsResponsePartition, DescribeTopicPartitionsResponseTopic,
};
use crate::protocol::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic};
use crate::protocol::wire::messages::list_groups::{ListGroupsRequest, ListGroupsResponse};
use crate::protocol::wire::messages::list_offsets::{
    ListOffsetsPartitionResponse, ListOffsetsRequest, ListOffsetsResponse,
};
use crate::protocol::wire::messages::reassignments::ListPartitionReassignmentsResponse;

/// The `replica_id` with which ListOffsets reads any replica's log.
const DEBUGGING_REPLICA_ID: i32 = -2;

/// The consumer's default `max.partition.fetch.bytes`.
const FETCH_BYTES_MAX: i32 = 1_048_576;

fn check_topic_exists(partition: &TopicPartition, attempt: &mut Attempt<'_>) -> Attempted<()> {
    let metadata = attempt.metadata(Some(BTreeSet::from([partition.topic.as_str()])))?;

    let name = topics::display(partition);
    let topic = &partition.topic;
    let message = format!(
        "Failed to fetch metadata for partition {name} because metadata for topic `{topic}` could not be found"
    );
    let described = metadata.topics.first().ok_or(Failure::Retry)?;
    check(described.error_code, Some(&message))
}

pub(super) fn cluster(attempt: &mut Attempt<'_>) -> Attempted<ClusterMetadata> {
    Ok(describe_response(&attempt.metadata(Some(BTreeSet::new()))?))
}

pub(super) fn describe_topic(name: String, attempt: &mut Attempt<'_>) -> Attempted<ClusterMetadata> {
    let cluster = cluster(attempt)?;
    let topic = describe_whole_topic(name.clone(), attempt)?;

    let partitions = topic.partitions.into_iter().map(|partition| PartitionInfo {
        partition: partition.partition_index,
        offline_replicas: partition.offline_replicas.clone(),
        state: partition_state(partition),
    });
    let partitions = partitions.collect();
    let topic = TopicDescription { name, id: topic.topic_id, is_internal: topic.is_internal, partitions };
    Ok(ClusterMetadata { topics: vec![topic], ..cluster })
}

pub(super) fn list_groups(attempt: &mut Attempt<'_>) -> Attempted<Vec<GroupListing>> {
    let mut groups = Vec::new();
    for broker in attempt.brokers()?.values() {
        let response: ListGroupsResponse = attempt.send(Some(broker), ListGroupsRequest::default())?;
        check(response.error_code, None)?;
        groups.extend(response.groups.into_iter().map(|group| GroupListing {
            group_id: group.group_id,
            group_type: group.group_type,
            protocol: group.protocol_type,
            state: group.group_state,
        }));
    }
    Ok(groups)
}

pub(super) fn list_reassignments(
    partitions: Option<Vec<TopicPartition>>,
    attempt: &mut Attempt<'_>,
) -> Attempted<Reply> {
    let build = move |_, timeout_ms| requests::list_reassignments(partitions.as_deref(), timeout_ms);
    let response: ListPartitionReassignmentsResponse = send(attempt, Route::AnyBroker, build)?;
    check(response.error_code, response.error_message.as_deref())?;
    Ok(Reply::Reassignments(requests::ongoing_reassignments(response)))
}

pub(super) fn describe_producers(partition: TopicPartition, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let name = partition.topic.clone();
    let topic = TopicRequest { name, partition_indexes: vec![partition.partition], ..Default::default() };
    let request = DescribeProducersRequest { topics: vec![topic], ..Default::default() };
    let response: DescribeProducersResponse = send(attempt, Route::Leader(partition), move |_, _| request.clone())?;

    let described = first(first(response.topics)?.partitions)?;
    check(described.error_code, described.error_message.as_deref())?;

    let producers = described.active_producers.into_iter().map(|producer| ActiveProducer {
        id: producer.producer_id,
        epoch: producer.producer_epoch,
        last_sequence: producer.last_sequence,
        last_timestamp: producer.last_timestamp,
        coordinator_epoch: Some(producer.coordinator_epoch).filter(|epoch| *epoch >= 0),
        transaction_start_offset: Some(producer.current_txn_start_offset).filter(|offset| *offset >= 0),
    });
    Ok(Reply::Producers(producers.collect()))
}

fn describe_topic_partitions(name: String, attempt: &mut Attempt<'_>) -> Attempted<DescribeTopicPartitionsResponse> {
    send(attempt, Route::AnyBroker, move |_, _| requests::describe_topic_partitions(slice::from_ref(&name)))
}

pub(super) fn describe_partition(partition: TopicPartition, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let topic = first(describe_topic_partitions(partition.topic, attempt)?.topics)?;

    let found = topic
        .partitions
        .into_iter()
        .find(|found| found.partition_index == partition.partition);
    // A new topic may not have reached this broker yet. So a missing partition is retried before the topic's error is
    // checked, which would fail the call for an unknown topic.
    let found = found.ok_or(Failure::Retry)?;

    check(topic.error_code, None)?;
    Ok(Reply::Partition(partition_state(found)))
}

fn partition_state(found: DescribeTopicPartitionsResponsePartition) -> PartitionState {
    PartitionState {
        leader: found.leader_id,
        leader_epoch: found.leader_epoch,
        replicas: found.replica_nodes,
        isr: found.isr_nodes,
        eligible_leader_replicas: found.eligible_leader_replicas.unwrap_or_default(),
        last_known_elr: found.last_known_elr.unwrap_or_default(),
    }
}

pub(super) fn count_partitions(name: String, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let topic = describe_whole_topic(name, attempt)?;
    Ok(Reply::Partitions(i32::try_from(topic.partitions.len()).unwrap_or(i32::MAX)))
}

/// Describes all partitions of a topic. Fails if they do not fit into one response.
fn describe_whole_topic(name: String, attempt: &mut Attempt<'_>) -> Attempted<DescribeTopicPartitionsResponseTopic> {
    let response = describe_topic_partitions(name, attempt)?;
    if response.next_cursor.is_some() {
        let message = "The topic has more partitions than one response holds.".to_owned();
        return Err(Exception::new("KafkaException", message).into());
    }

    let topic = first(response.topics)?;
    check(topic.error_code, None)?;
    Ok(topic)
}

pub(super) fn describe_quorum(attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let response: DescribeQuorumResponse = send(attempt, Route::AnyBroker, |_, _| requests::describe_quorum())?;
    let partition = response.topics.first().and_then(|topic| topic.partitions.first());
    check(partition.map_or(response.error_code, |partition| partition.error_code), None)?;

    let ids = |replicas: &[ReplicaState]| replicas.iter().map(|replica| replica.replica_id).collect();
    let state = partition.map(|partition| QuorumState {
        leader: partition.leader_id,
        leader_epoch: partition.leader_epoch,
        voters: ids(&partition.current_voters),
        observers: ids(&partition.observers),
    });
    Ok(Reply::Quorum(state.unwrap_or_default()))
}

/// Lists an offset. The errors of a specific replica are not retried.
pub(super) fn list_offset(
    partition: TopicPartition,
    timestamp: i64,
    read_committed: bool,
    from: OffsetSource,
    attempt: &mut Attempt<'_>,
) -> Attempted<OffsetAndTimestamp> {
    if from == OffsetSource::LeaderOfExistingTopic {
        check_topic_exists(&partition, attempt)?;
    }

    let broker = if let OffsetSource::Replica(id) = from { Some(id) } else { None };
    let route = broker.map_or_else(|| Route::Leader(partition.clone()), Route::Broker);
    let response: ListOffsetsResponse = send(attempt, route, move |_, timeout_ms| ListOffsetsRequest {
        replica_id: if broker.is_some() { DEBUGGING_REPLICA_ID } else { requests::CONSUMER },
        isolation_level: read_committed.into(),
        ..requests::list_offsets(slice::from_ref(&partition), timestamp, timeout_ms)
    })?;

    let found = first(first(response.topics)?.partitions)?;
    if broker.is_none() {
        retry_if_possible(found.error_code)?;
    }
    check_final(found.error_code, None)?;

    Ok(found_offset(&found))
}

pub(in crate::kafka::client) fn found_offset(found: &ListOffsetsPartitionResponse) -> OffsetAndTimestamp {
    let leader_epoch = Some(found.leader_epoch).filter(|epoch| *epoch >= 0);
    OffsetAndTimestamp { offset: found.offset, timestamp: found.timestamp, leader_epoch }
}

pub(super) fn fetch_replica(
    partition: TopicPartition,
    offset: i64,
    broker: i32,
    attempt: &mut Attempt<'_>,
) -> Attempted<Reply> {
    let response: FetchResponse = send(attempt, Route::Broker(broker), move |_, _| {
        let partitions = vec![FetchPartition {
            partition: partition.partition,
            fetch_offset: offset,
            partition_max_bytes: FETCH_BYTES_MAX,
            ..Default::default()
        }];
        let topic = FetchTopic { topic: partition.topic.clone(), partitions, ..Default::default() };
        FetchRequest { topics: vec![topic], ..Default::default() }
    })?;

    let found = first(first(response.responses)?.partitions)?;
    check_final(found.error_code, None)?;

    let records = match found.records {
        Some(Slice::Bytes(bytes)) => bytes,
        _ => Bytes::new(),
    };
    Ok(Reply::Replica(ReplicaRead { high_watermark: found.high_watermark, records }))
}
