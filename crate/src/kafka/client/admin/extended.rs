//! Runs each [`ExtendedAdminCommand`]: it sends the command's requests through an [`Attempt`], and builds the reply.

use super::attempt::{Attempt, Attempted, Failure, check, result};
use super::commands::{
    READ_COMMITTED, READ_UNCOMMITTED, alter_configs, create_partitions, create_topics, describe_configs,
    describe_whole_topic, first, list_offset, partition_state, reassign, send,
};
use super::outgoing::Route;
use super::{coordinated, requests};
use crate::client::metadata::describe_response;
use crate::client::topics;
use crate::node::{
    ActiveProducer, ClusterMetadata, ConfigEntry, DescribedConfig, ExtendedAdminCommand, ExtendedReply, GroupListing,
    NewTopic, PartitionInfo, Reply, TopicDescription, TopicPartition,
};
use crate::ordered::BTreeSet;
use crate::wire::messages::administration::describe_producers::{
    DescribeProducersRequest, DescribeProducersResponse, TopicRequest,
};
use crate::wire::messages::delete_groups::{DeleteGroupsRequest, DeleteGroupsResponse};
use crate::wire::messages::list_groups::{ListGroupsRequest, ListGroupsResponse};
use crate::wire::messages::reassignments::ListPartitionReassignmentsResponse;

pub(super) fn run(command: ExtendedAdminCommand, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let reply = match command {
        ExtendedAdminCommand::ListTopics => ExtendedReply::Metadata(describe_response(&attempt.metadata(None)?)),
        ExtendedAdminCommand::DescribeCluster => ExtendedReply::Metadata(cluster(attempt)?),
        ExtendedAdminCommand::DescribeTopic { topic } => ExtendedReply::Metadata(describe_topic(topic, attempt)?),
        ExtendedAdminCommand::DescribeConfigs { resource } => {
            ExtendedReply::Configs(describe_configs(resource, attempt)?)
        }
        ExtendedAdminCommand::ListOffset { partition, timestamp, read_committed } => {
            check_topic_exists(&partition, attempt)?;
            let isolation_level = if read_committed { READ_COMMITTED } else { READ_UNCOMMITTED };
            let found = list_offset(partition.clone(), timestamp, isolation_level, None, attempt)?;
            ExtendedReply::Timestamps(vec![(partition, found)])
        }
        ExtendedAdminCommand::ListGroups => ExtendedReply::Groups(list_groups(attempt)?),
        ExtendedAdminCommand::DeleteGroup { group } => return delete_group(group, attempt),
        ExtendedAdminCommand::ListGroupOffsets { group } => {
            let offsets = coordinated::list_offsets(&group, /* require_stable */ false, attempt)?;
            ExtendedReply::Offsets(offsets.into_iter().collect())
        }
        ExtendedAdminCommand::AlterGroupOffsets { group, offsets } => {
            return coordinated::alter_offsets(&group, &offsets, attempt);
        }
        ExtendedAdminCommand::FetchGroupOffsets { group, partitions, require_stable } => {
            coordinated::fetch_offsets(&group, partitions.as_deref(), require_stable, attempt)?
        }
        ExtendedAdminCommand::CommitGroupOffsets { group, offsets } => {
            coordinated::commit_offsets(&group, &offsets, attempt)?
        }
        ExtendedAdminCommand::CreateTopic { topic, validate_only } => create_topic(topic, validate_only, attempt)?,
        ExtendedAdminCommand::CreatePartitions { topic, total, assignments, validate_only } => {
            return create_partitions(topic, total, assignments, validate_only, attempt);
        }
        ExtendedAdminCommand::AlterConfigs { resource, changes, operations, validate_only } => {
            return alter_configs(resource, changes, operations, validate_only, attempt);
        }
        ExtendedAdminCommand::Reassign { partition, replicas } => return reassign(partition, replicas, attempt),
        ExtendedAdminCommand::ListReassignments { partitions } => list_reassignments(partitions, attempt)?,
        ExtendedAdminCommand::DescribeProducers { partition } => describe_producers(partition, attempt)?,
    };
    Ok(reply.into())
}

fn create_topic(topic: NewTopic, validate_only: bool, attempt: &mut Attempt<'_>) -> Attempted<ExtendedReply> {
    let created = create_topics(vec![topic], validate_only, attempt)?
        .pop()
        .ok_or(Failure::Retry)?;

    let configs = created
        .configs
        .unwrap_or_default()
        .into_iter()
        .map(|config| DescribedConfig {
            entry: ConfigEntry { name: config.name, value: config.value, is_sensitive: config.is_sensitive },
            source: config.config_source,
            // CreateTopics does not report the type, and 0 is `ConfigType.UNKNOWN`.
            config_type: 0,
            is_read_only: config.read_only,
        });

    Ok(ExtendedReply::CreatedTopic {
        id: created.topic_id,
        partitions: created.num_partitions,
        replication_factor: created.replication_factor,
        configs: configs.collect(),
        failure: result(created.topic_config_error_code, None).err(),
    })
}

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

fn cluster(attempt: &mut Attempt<'_>) -> Attempted<ClusterMetadata> {
    Ok(describe_response(&attempt.metadata(Some(BTreeSet::new()))?))
}

fn describe_topic(name: String, attempt: &mut Attempt<'_>) -> Attempted<ClusterMetadata> {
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

fn list_groups(attempt: &mut Attempt<'_>) -> Attempted<Vec<GroupListing>> {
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

fn delete_group(group: String, attempt: &mut Attempt<'_>) -> Attempted<Reply> {
    let coordinator = attempt.group_coordinator(&group)?;
    let request = DeleteGroupsRequest { groups_names: vec![group], ..Default::default() };
    let response: DeleteGroupsResponse = attempt.send(Some(&coordinator), request)?;

    let deletion = response.results.first().ok_or(Failure::Retry)?;
    check(deletion.error_code, None)?;
    Ok(Reply::Done)
}

fn list_reassignments(partitions: Option<Vec<TopicPartition>>, attempt: &mut Attempt<'_>) -> Attempted<ExtendedReply> {
    let build = move |_, timeout_ms| requests::list_reassignments(partitions.as_deref(), timeout_ms);
    let response: ListPartitionReassignmentsResponse = send(attempt, Route::AnyBroker, build)?;
    check(response.error_code, response.error_message.as_deref())?;
    Ok(ExtendedReply::Reassignments(requests::ongoing_reassignments(response)))
}

fn describe_producers(partition: TopicPartition, attempt: &mut Attempt<'_>) -> Attempted<ExtendedReply> {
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
    Ok(ExtendedReply::Producers(producers.collect()))
}
