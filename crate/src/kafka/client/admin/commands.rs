//! Runs each [`AdminCommand`]: it sends the command's requests through an [`Attempt`], and builds the reply. The
//! commands for a coordinator are in `coordinated`.
//!
//! A command's function is run again from the start after each response. `?` leaves it while a response is missing, and
//! `Failure::Retry` starts the command over after a backoff.
//!
//! Two commands have no equivalent in Kafka's Admin API: listing the offsets of a specific replica, as Kafka's
//! debugging tools do, and fetching from a specific replica, as consumers fetch from followers.

use std::slice;

use bytes::Bytes;

use super::attempt::{Attempt, Attempted, Failure, check, node, retry_if_possible};
use super::outgoing::Route;
use super::{coordinated, extended, requests};
use crate::client::exceptions::{self, exception_with};
use crate::client::group_offsets;
use crate::disk::Slice;
use crate::metadata::{BROKER_RESOURCE, GROUP_RESOURCE, TOPIC_RESOURCE};
use crate::node::{
    AdminCommand, ConfigEntry, ConfigResource, DescribedConfig, Exception, NewTopic, OffsetAndTimestamp,
    PartitionState, QuorumState, ReplicaRead, Reply, TopicPartition,
};
use crate::wire::messages::configs::{DescribeConfigsResponse, IncrementalAlterConfigsResponse};
use crate::wire::messages::create_partitions::{
    CreatePartitionsAssignment, CreatePartitionsRequest, CreatePartitionsResponse, CreatePartitionsTopic,
};
use crate::wire::messages::create_topics::{CreatableTopicResult, CreateTopicsRequest, CreateTopicsResponse};
use crate::wire::messages::delete_records::DeleteRecordsResponse;
use crate::wire::messages::delete_topics::{DeleteTopicsRequest, DeleteTopicsResponse};
use crate::wire::messages::describe_cluster::{DescribeClusterRequest, DescribeClusterResponse};
use crate::wire::messages::describe_quorum::{DescribeQuorumResponse, ReplicaState};
use crate::wire::messages::describe_topic_partitions::{
    DescribeTopicPartitionsResponse, DescribeTopicPartitionsResponsePartition, DescribeTopicPartitionsResponseTopic,
};
use crate::wire::messages::elect_leaders::ElectLeadersResponse;
use crate::wire::messages::fetch::{FetchPartition, FetchRequest, FetchResponse, FetchTopic};
use crate::wire::messages::list_offsets::{ListOffsetsPartitionResponse, ListOffsetsRequest, ListOffsetsResponse};
use crate::wire::messages::reassignments::AlterPartitionReassignmentsResponse;
use crate::wire::{ErrorCode, Message};

/// The first DeleteTopics version that accepts topic ids as well as names.
const FIRST_DELETION_BY_ID: i16 = 6;

/// The `replica_id` with which ListOffsets reads any replica's log.
const DEBUGGING_REPLICA_ID: i32 = -2;

pub(super) const READ_UNCOMMITTED: i8 = 0;
pub(super) const READ_COMMITTED: i8 = 1;

/// The consumer's default `max.partition.fetch.bytes`.
const FETCH_BYTES_MAX: i32 = 1_048_576;

pub(super) fn run(command: AdminCommand, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    match command {
        AdminCommand::CreateTopics { topics } => {
            create_topics(topics, /* validate_only */ false, attempt).map(|_| Reply::Done)
        }
        AdminCommand::DeleteTopics { topics } => delete_topics(topics, attempt),
        AdminCommand::CreatePartitions { topic, total } => {
            create_partitions(topic, total, None, /* validate_only */ false, attempt)
        }
        AdminCommand::DescribeCluster => describe_cluster(attempt),
        AdminCommand::DescribeConfigs { resource } => {
            let configs = describe_configs(resource, attempt)?;
            Ok(Reply::Configs(configs.into_iter().map(|config| config.entry).collect()))
        }
        AdminCommand::AlterConfigs { resource, changes } => {
            alter_configs(resource, changes, Vec::new(), /* validate_only */ false, attempt)
        }
        AdminCommand::ElectLeaders { partition, unclean } => elect_leader(partition, unclean, attempt),
        AdminCommand::DeleteRecords { partition, offset } => delete_records(partition, offset, attempt),
        AdminCommand::Reassign { partition, replicas } => reassign(partition, Some(replicas), attempt),
        AdminCommand::DescribePartition { partition } => describe_partition(partition, attempt),
        AdminCommand::CountPartitions { topic } => count_partitions(topic, attempt),
        AdminCommand::DescribeQuorum => describe_quorum(attempt),
        AdminCommand::ListOffset { partition, timestamp, of: broker } => {
            Ok(Reply::Offset(list_offset(partition, timestamp, READ_UNCOMMITTED, broker, attempt)?.offset))
        }
        AdminCommand::LastStableOffset { partition } => {
            Ok(Reply::Offset(list_offset(partition, requests::LATEST, READ_COMMITTED, None, attempt)?.offset))
        }
        AdminCommand::FetchReplica { partition, offset, of: broker } => {
            fetch_replica(partition, offset, broker, attempt)
        }
        AdminCommand::DescribeGroup { group } => coordinated::describe_group(&group, attempt),
        AdminCommand::ListGroupOffsets { group, require_stable } => {
            coordinated::list_offsets(&group, require_stable, attempt).map(group_offsets::reply)
        }
        AdminCommand::AlterGroupOffsets { group, offsets } => {
            coordinated::alter_offsets(&group, &group_offsets::without_epochs::<Vec<_>>(&offsets), attempt)
        }
        AdminCommand::Extended(command) => extended::run(command, attempt),
        AdminCommand::DescribeTransaction { transactional_id } => {
            coordinated::describe_transaction(&transactional_id, attempt)
        }
    }
}

/// Sends a request and decodes its response. Retries if the response is lost or malformed. `build` makes the request
/// from the API version and the milliseconds left until the call's deadline.
pub(super) fn send<M: Message, R: Message>(
    attempt: &mut Attempt<'_>,
    route: Route,
    build: impl Fn(i16, i32) -> M + Send + Sync + 'static,
) -> Attempted<R> {
    attempt.exchange(route, build)?.response().map_err(|_| Failure::Retry)
}

/// The first entry of a response. Retries if there is none.
pub(super) fn first<T>(entries: Vec<T>) -> Attempted<T> {
    entries.into_iter().next().ok_or(Failure::Retry)
}

/// Fails on any error, without a retry. Unlike [`check`], it does not replace an empty message with the default one.
fn check_final(error_code: i16, message: Option<&str>) -> Attempted<()> {
    exceptions::check(error_code).map_err(|error| exception_with(error, message).into())
}

/// The reply for a controller operation, from the error code and message of each of its results. NOT_CONTROLLER and
/// THROTTLING_QUOTA_EXCEEDED are retried. Any other error fails the call, even a retriable one, because the operation
/// may have been applied.
fn controller_reply(results: impl IntoIterator<Item = (i16, Option<String>)>) -> Attempted<Reply> {
    for (error_code, message) in results {
        if matches!(ErrorCode(error_code), ErrorCode::NOT_CONTROLLER | ErrorCode::THROTTLING_QUOTA_EXCEEDED) {
            return Err(Failure::Retry);
        }
        check_final(error_code, message.as_deref())?;
    }
    Ok(Reply::Done)
}

pub(super) fn create_topics(
    topics: Vec<NewTopic>,
    validate_only: bool,
    attempt: &mut Attempt<'_>,
) -> Attempted<Vec<CreatableTopicResult>> {
    let build =
        move |_, timeout_ms| CreateTopicsRequest { validate_only, ..requests::create_topics(&topics, timeout_ms) };
    let response: CreateTopicsResponse = send(attempt, Route::AnyBroker, build)?;

    controller_reply(
        response
            .topics
            .iter()
            .map(|topic| (topic.error_code, topic.error_message.clone())),
    )?;
    Ok(response.topics)
}

fn delete_topics(names: Vec<String>, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let build = move |version: i16, timeout_ms| {
        if version < FIRST_DELETION_BY_ID {
            DeleteTopicsRequest { topic_names: names.clone(), timeout_ms, ..Default::default() }
        } else {
            requests::delete_topics(&names, timeout_ms)
        }
    };

    let response: DeleteTopicsResponse = send(attempt, Route::AnyBroker, build)?;
    controller_reply(
        response
            .responses
            .into_iter()
            .map(|topic| (topic.error_code, topic.error_message)),
    )
}

pub(super) fn create_partitions(
    name: String,
    count: i32,
    assignments: Option<Vec<Vec<i32>>>,
    validate_only: bool,
    attempt: &mut Attempt<'_>,
) -> Attempted<Reply> {
    let assignment = |broker_ids| CreatePartitionsAssignment { broker_ids, ..Default::default() };
    let assignments = assignments.map(|all| all.into_iter().map(assignment).collect());
    let topic = CreatePartitionsTopic { name, count, assignments, ..Default::default() };

    let build = move |_, timeout_ms| CreatePartitionsRequest {
        topics: vec![topic.clone()],
        timeout_ms,
        validate_only,
        ..Default::default()
    };
    let response: CreatePartitionsResponse = send(attempt, Route::AnyBroker, build)?;

    controller_reply(
        response
            .results
            .into_iter()
            .map(|topic| (topic.error_code, topic.error_message)),
    )
}

fn describe_cluster(attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let response: DescribeClusterResponse = send(attempt, Route::AnyBroker, |_, _| DescribeClusterRequest::default())?;
    retry_if_possible(response.error_code)?;
    check_final(response.error_code, response.error_message.as_deref())?;

    Ok(Reply::Cluster(
        response
            .brokers
            .iter()
            .map(|broker| node(broker.broker_id, &broker.host, broker.port))
            .collect(),
    ))
}

/// How a config request names a resource, and where the request goes.
struct ConfigTarget {
    route: Route,
    resource_type: i8,
    name: String,
}

impl From<ConfigResource> for ConfigTarget {
    fn from(resource: ConfigResource) -> ConfigTarget {
        let on_any_broker = |resource_type, name| ConfigTarget { route: Route::AnyBroker, resource_type, name };
        match resource {
            ConfigResource::Topic(name) => on_any_broker(TOPIC_RESOURCE, name),
            // Only a broker itself knows its configs.
            ConfigResource::Broker(id) => {
                ConfigTarget { route: Route::Broker(id), resource_type: BROKER_RESOURCE, name: id.to_string() }
            }
            ConfigResource::ClusterDefault => on_any_broker(BROKER_RESOURCE, String::new()),
            ConfigResource::Group(id) => on_any_broker(GROUP_RESOURCE, id),
        }
    }
}

pub(super) fn describe_configs(resource: ConfigResource, attempt: &mut Attempt<'_>) -> Attempted<Vec<DescribedConfig>> {
    let ConfigTarget { route, resource_type, name } = resource.into();
    let build = move |_, _| {
        requests::describe_configs(resource_type, slice::from_ref(&name), /* include_synonyms */ false)
    };
    let response: DescribeConfigsResponse = send(attempt, route, build)?;
    let result = first(response.results)?;
    check(result.error_code, result.error_message.as_deref())?;

    let entries = result.configs.into_iter().map(|config| DescribedConfig {
        entry: ConfigEntry { name: config.name, value: config.value, is_sensitive: config.is_sensitive },
        source: config.config_source,
        config_type: config.config_type,
        is_read_only: config.read_only,
    });
    Ok(entries.collect())
}

/// Changes the configs of a resource. `operations[i]`, if present, is the `AlterConfigOp.OpType` of `changes[i]`.
/// Otherwise a change with a value sets its key, and one without a value deletes it.
pub(super) fn alter_configs(
    resource: ConfigResource,
    changes: Vec<(String, Option<String>)>,
    operations: Vec<i8>,
    validate_only: bool,
    attempt: &mut Attempt<'_>,
) -> Attempted<Reply> {
    let ConfigTarget { route, resource_type, name } = resource.into();
    let response: IncrementalAlterConfigsResponse = send(attempt, route, move |_, _| {
        let changes: Vec<_> = changes
            .iter()
            .map(|(key, value)| (key.as_str(), value.as_deref()))
            .collect();
        let mut request = requests::alter_configs(resource_type, &name, &changes, None);
        let configs = request
            .resources
            .iter_mut()
            .flat_map(|resource| &mut resource.configs);
        for (config, operation) in configs.zip(&operations) {
            config.config_operation = *operation;
        }
        request.validate_only = validate_only;
        request
    })?;

    controller_reply(
        response
            .responses
            .into_iter()
            .map(|resource| (resource.error_code, resource.error_message)),
    )
}

fn elect_leader(partition: TopicPartition, unclean: bool, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let build = move |_, timeout_ms| requests::elect_leaders(Some(slice::from_ref(&partition)), unclean, timeout_ms);
    let response: ElectLeadersResponse = send(attempt, Route::AnyBroker, build)?;

    // A partition-level result is final. Only a top-level error is retried.
    let topic = response.replica_election_results.first();
    match topic.and_then(|topic| topic.partition_result.first()) {
        Some(result) => check_final(result.error_code, result.error_message.as_deref())?,
        None => check(response.error_code, None)?,
    }
    Ok(Reply::Done)
}

fn delete_records(partition: TopicPartition, offset: i64, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let route = Route::Leader(partition.clone());
    let build = move |_, timeout_ms| requests::delete_records(&[(&partition, offset)], timeout_ms);
    let response: DeleteRecordsResponse = send(attempt, route, build)?;
    let topic = first(response.topics)?;
    check(first(topic.partitions)?.error_code, None)?;
    Ok(Reply::Done)
}

pub(super) fn reassign(
    partition: TopicPartition,
    replicas: Option<Vec<i32>>,
    attempt: &mut Attempt<'_>,
) -> Attempted<Reply> {
    let build = move |_, timeout_ms| requests::reassign(&[(&partition, replicas.as_ref())], timeout_ms);
    let response: AlterPartitionReassignmentsResponse = send(attempt, Route::AnyBroker, build)?;

    let topic = response.responses.into_iter().next();
    match topic.and_then(|topic| topic.partitions.into_iter().next()) {
        Some(result) => controller_reply([(result.error_code, result.error_message)]),
        None => controller_reply([(response.error_code, response.error_message)]),
    }
}

fn describe_topic(name: String, attempt: &mut Attempt<'_>) -> Attempted<DescribeTopicPartitionsResponse> {
    send(attempt, Route::AnyBroker, move |_, _| requests::describe_topic_partitions(slice::from_ref(&name)))
}

fn describe_partition(partition: TopicPartition, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let topic = first(describe_topic(partition.topic, attempt)?.topics)?;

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

pub(super) fn partition_state(found: DescribeTopicPartitionsResponsePartition) -> PartitionState {
    PartitionState {
        leader: found.leader_id,
        leader_epoch: found.leader_epoch,
        replicas: found.replica_nodes,
        isr: found.isr_nodes,
        eligible_leader_replicas: found.eligible_leader_replicas.unwrap_or_default(),
        last_known_elr: found.last_known_elr.unwrap_or_default(),
    }
}

fn count_partitions(name: String, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let topic = describe_whole_topic(name, attempt)?;
    Ok(Reply::Partitions(i32::try_from(topic.partitions.len()).unwrap_or(i32::MAX)))
}

/// Describes all partitions of a topic. Fails if they do not fit into one response.
pub(super) fn describe_whole_topic(
    name: String,
    attempt: &mut Attempt<'_>,
) -> Attempted<DescribeTopicPartitionsResponseTopic> {
    let response = describe_topic(name, attempt)?;
    if response.next_cursor.is_some() {
        let message = "The topic has more partitions than one response holds.".to_owned();
        return Err(Exception::new("KafkaException", message).into());
    }

    let topic = first(response.topics)?;
    check(topic.error_code, None)?;
    Ok(topic)
}

fn describe_quorum(attempt: &mut Attempt<'_>) -> Attempted<Reply> {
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

/// Lists an offset on the partition's leader or, if `broker` is given, on that broker, whose errors are not retried.
pub(super) fn list_offset(
    partition: TopicPartition,
    timestamp: i64,
    isolation_level: i8,
    broker: Option<i32>,
    attempt: &mut Attempt<'_>,
) -> Attempted<OffsetAndTimestamp> {
    let route = broker.map_or_else(|| Route::Leader(partition.clone()), Route::Broker);
    let response: ListOffsetsResponse = send(attempt, route, move |_, timeout_ms| ListOffsetsRequest {
        replica_id: if broker.is_some() { DEBUGGING_REPLICA_ID } else { requests::CONSUMER },
        isolation_level,
        ..requests::list_offsets(slice::from_ref(&partition), timestamp, timeout_ms)
    })?;

    let found = first(first(response.topics)?.partitions)?;
    if broker.is_none() {
        retry_if_possible(found.error_code)?;
    }
    check_final(found.error_code, None)?;

    Ok(found_offset(&found))
}

pub(in crate::client) fn found_offset(found: &ListOffsetsPartitionResponse) -> OffsetAndTimestamp {
    let leader_epoch = Some(found.leader_epoch).filter(|epoch| *epoch >= 0);
    OffsetAndTimestamp { offset: found.offset, timestamp: found.timestamp, leader_epoch }
}

fn fetch_replica(partition: TopicPartition, offset: i64, broker: i32, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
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
