//! Runs each [`AdminCommand`]: it sends the command's requests through an [`Attempt`], and builds the reply. The
//! commands that only read are in `queries`, and those for a coordinator in `coordinated`.
//!
//! A command's function is run again from the start after each response. `?` leaves it while a response is missing, and
//! `Failure::Retry` starts the command over after a backoff.

use std::slice;

use super::attempt::{Attempt, Attempted, Failure, check, result};
use super::outgoing::Route;
use super::{coordinated, queries, requests};
use crate::kafka::client::exceptions::{self, exception_with};
use crate::kafka::client::metadata::describe_response;
use crate::kafka::metadata::{BROKER_RESOURCE, GROUP_RESOURCE, TOPIC_RESOURCE};
use crate::protocol::node::{AdminCommand, ConfigEntry, ConfigResource, CreatedTopic, NewTopic, Reply, TopicPartition};
use crate::protocol::wire::messages::configs::{DescribeConfigsResponse, IncrementalAlterConfigsResponse};
use crate::protocol::wire::messages::create_partitions::{
    CreatePartitionsAssignment, CreatePartitionsRequest, CreatePartitionsResponse, CreatePartitionsTopic,
};
use crate::protocol::wire::messages::create_topics::{CreatableTopicResult, CreateTopicsRequest, CreateTopicsResponse};
use crate::protocol::wire::messages::delete_groups::{DeleteGroupsRequest, DeleteGroupsResponse};
use crate::protocol::wire::messages::delete_records::DeleteRecordsResponse;
use crate::protocol::wire::messages::delete_topics::{DeleteTopicsRequest, DeleteTopicsResponse};
use crate::protocol::wire::messages::elect_leaders::ElectLeadersResponse;
use crate::protocol::wire::messages::reassignments::AlterPartitionReassignmentsResponse;
use crate::protocol::wire::{ErrorCode, Message};

/// The first DeleteTopics version that accepts topic ids as well as names.
const FIRST_DELETION_BY_ID: i16 = 6;

pub(super) fn run(command: AdminCommand, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    match command {
        AdminCommand::CreateTopics { topics, validate_only } => create_topics(topics, validate_only, attempt),
        AdminCommand::DeleteTopics { topics } => delete_topics(topics, attempt),
        AdminCommand::CreatePartitions { topic, total, assignments, validate_only } => {
            create_partitions(topic, total, assignments, validate_only, attempt)
        }
        AdminCommand::ListTopics => Ok(Reply::Metadata(describe_response(&attempt.metadata(None)?))),
        AdminCommand::DescribeTopic { topic } => queries::describe_topic(topic, attempt).map(Reply::Metadata),
        AdminCommand::DescribePartition { partition } => queries::describe_partition(partition, attempt),
        AdminCommand::CountPartitions { topic } => queries::count_partitions(topic, attempt),
        AdminCommand::ElectLeaders { partition, unclean } => elect_leader(partition, unclean, attempt),
        AdminCommand::Reassign { partition, replicas } => reassign(partition, replicas, attempt),
        AdminCommand::ListReassignments { partitions } => queries::list_reassignments(partitions, attempt),
        AdminCommand::DeleteRecords { partition, offset } => delete_records(partition, offset, attempt),
        AdminCommand::ListOffset { partition, timestamp, read_committed, from } => {
            queries::list_offset(partition, timestamp, read_committed, from, attempt).map(Reply::ListedOffset)
        }
        AdminCommand::FetchReplica { partition, offset, of } => queries::fetch_replica(partition, offset, of, attempt),
        AdminCommand::DescribeProducers { partition } => queries::describe_producers(partition, attempt),
        AdminCommand::DescribeCluster => queries::cluster(attempt).map(Reply::Metadata),
        AdminCommand::DescribeQuorum => queries::describe_quorum(attempt),
        AdminCommand::DescribeConfigs { resource } => describe_configs(resource, attempt).map(Reply::Configs),
        AdminCommand::AlterConfigs { resource, changes, operations, validate_only } => {
            alter_configs(resource, changes, operations, validate_only, attempt)
        }
        AdminCommand::ListGroups => queries::list_groups(attempt).map(Reply::Groups),
        AdminCommand::DescribeGroup { group } => coordinated::describe_group(&group, attempt),
        AdminCommand::DeleteGroup { group } => delete_group(group, attempt),
        AdminCommand::ListGroupOffsets { group, partitions, require_stable } => {
            coordinated::list_offsets(&group, partitions.as_deref(), require_stable, attempt)
        }
        AdminCommand::AlterGroupOffsets { group, offsets } => coordinated::alter_offsets(&group, &offsets, attempt),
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
pub(super) fn check_final(error_code: i16, message: Option<&str>) -> Attempted<()> {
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

fn create_topics(topics: Vec<NewTopic>, validate_only: bool, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let build =
        move |_, timeout_ms| CreateTopicsRequest { validate_only, ..requests::create_topics(&topics, timeout_ms) };
    let response: CreateTopicsResponse = send(attempt, Route::AnyBroker, build)?;

    controller_reply(
        response
            .topics
            .iter()
            .map(|topic| (topic.error_code, topic.error_message.clone())),
    )?;
    Ok(Reply::CreatedTopics(response.topics.into_iter().map(created_topic).collect()))
}

fn created_topic(created: CreatableTopicResult) -> CreatedTopic {
    let configs = created
        .configs
        .unwrap_or_default()
        .into_iter()
        .map(|config| ConfigEntry {
            name: config.name,
            value: config.value,
            is_sensitive: config.is_sensitive,
            source: config.config_source,
            // CreateTopics does not report the type, and 0 is `ConfigType.UNKNOWN`.
            config_type: 0,
            is_read_only: config.read_only,
        });

    CreatedTopic {
        id: created.topic_id,
        partitions: created.num_partitions,
        replication_factor: created.replication_factor,
        configs: configs.collect(),
        failure: result(created.topic_config_error_code, None).err(),
    }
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

fn create_partitions(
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

fn describe_configs(resource: ConfigResource, attempt: &mut Attempt<'_>) -> Attempted<Vec<ConfigEntry>> {
    let ConfigTarget { route, resource_type, name } = resource.into();
    let build = move |_, _| {
        requests::describe_configs(resource_type, slice::from_ref(&name), /* include_synonyms */ false)
    };
    let response: DescribeConfigsResponse = send(attempt, route, build)?;
    let result = first(response.results)?;
    check(result.error_code, result.error_message.as_deref())?;

    let entries = result.configs.into_iter().map(|config| ConfigEntry {
        name: config.name,
        value: config.value,
        is_sensitive: config.is_sensitive,
        source: config.config_source,
        config_type: config.config_type,
        is_read_only: config.read_only,
    });
    Ok(entries.collect())
}

fn alter_configs(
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

fn reassign(partition: TopicPartition, replicas: Option<Vec<i32>>, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let build = move |_, timeout_ms| requests::reassign(&[(&partition, replicas.as_ref())], timeout_ms);
    let response: AlterPartitionReassignmentsResponse = send(attempt, Route::AnyBroker, build)?;

    let topic = response.responses.into_iter().next();
    match topic.and_then(|topic| topic.partitions.into_iter().next()) {
        Some(result) => controller_reply([(result.error_code, result.error_message)]),
        None => controller_reply([(response.error_code, response.error_message)]),
    }
}

fn delete_group(group: String, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let coordinator = attempt.group_coordinator(&group)?;
    let request = DeleteGroupsRequest { groups_names: vec![group], ..Default::default() };
    let response: DeleteGroupsResponse = attempt.send(Some(&coordinator), request)?;

    let deletion = response.results.first().ok_or(Failure::Retry)?;
    check(deletion.error_code, None)?;
    Ok(Reply::Done)
}
