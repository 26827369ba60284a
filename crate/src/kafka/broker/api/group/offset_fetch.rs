//! OffsetFetch: returns committed offsets. A request from before version 8 is handled as a batch of one group.

use super::{GroupApi, GroupCall};
use crate::kafka::broker::coordinators::{Call, error_code};
use crate::kafka::coordinator::group::{GroupResponse, Operation};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::wire::messages::offset_fetch::{
    OffsetFetchRequest, OffsetFetchRequestGroup, OffsetFetchRequestTopics, OffsetFetchResponse,
    OffsetFetchResponseGroup, OffsetFetchResponsePartition, OffsetFetchResponsePartitions, OffsetFetchResponseTopic,
    OffsetFetchResponseTopics,
};
use crate::protocol::wire::{ErrorCode, Uuid};

/// The first version whose response has an error code for the whole group. Before it, each partition has the error.
const FIRST_VERSION_WITH_GROUP_ERROR: i16 = 2;
/// The first version with several groups per request.
const FIRST_BATCHED_VERSION: i16 = 8;
const FIRST_VERSION_WITH_TOPIC_IDS: i16 = 10;

/// What is kept of one group's request until its shard responds.
struct RequestedGroup {
    request: OffsetFetchRequestGroup,
    /// The error responses for the topic ids that do not exist. The shard does not see these topics.
    unknown_topics: Vec<OffsetFetchResponseTopics>,
}

pub(crate) fn offset_fetch(api: &GroupApi<'_>, body: OffsetFetchRequest) -> GroupCall {
    let version = api.version;
    let require_stable = body.require_stable;
    let by_id = version >= FIRST_VERSION_WITH_TOPIC_IDS;
    let groups = if version >= FIRST_BATCHED_VERSION { body.groups } else { vec![single_group(body)] };

    let mut parts = Vec::new();
    let mut requested_groups = Vec::new();
    for mut group in groups {
        let unknown_topics = if by_id { resolve_topic_ids(&mut group, api.image) } else { Vec::new() };
        requested_groups.push(RequestedGroup { request: group.clone(), unknown_topics });
        parts.push(api.part(api.shard_of(&group.group_id), Operation::FetchOffsets { group, require_stable }));
    }

    Call::many(parts, move |results, image| {
        let mut groups = results
            .into_iter()
            .zip(&requested_groups)
            .map(|(result, requested)| group_response(result, requested, image, version));

        if version >= FIRST_BATCHED_VERSION {
            OffsetFetchResponse { groups: groups.collect(), ..Default::default() }
        } else {
            single_response(groups.next().unwrap_or_default())
        }
    })
}

/// Converts a shard's result to one group's part of the response.
fn group_response(
    result: Result<GroupResponse, ErrorCode>,
    requested: &RequestedGroup,
    image: &MetadataImage,
    version: i16,
) -> OffsetFetchResponseGroup {
    let request = &requested.request;
    match result {
        Ok(GroupResponse::FetchOffsets(group)) if group.error_code != 0 => {
            failed_group(request, group.error_code, version)
        }
        Ok(GroupResponse::FetchOffsets(mut group)) => {
            if version >= FIRST_VERSION_WITH_TOPIC_IDS {
                add_topic_ids(&mut group, image);
            }
            group.topics.extend(requested.unknown_topics.iter().cloned());
            group
        }
        // Older Java consumers treat COORDINATOR_NOT_AVAILABLE as fatal in this response.
        Err(ErrorCode::COORDINATOR_NOT_AVAILABLE) => failed_group(request, ErrorCode::NOT_COORDINATOR.0, version),
        other => failed_group(request, error_code(&other), version),
    }
}

/// Fills in the name of each requested topic from its id. Removes the topics whose id is unknown, and returns error
/// responses for them.
fn resolve_topic_ids(group: &mut OffsetFetchRequestGroup, image: &MetadataImage) -> Vec<OffsetFetchResponseTopics> {
    let Some(topics) = &mut group.topics else { return Vec::new() };
    for topic in topics.iter_mut() {
        topic.name = image
            .topic_by_id(topic.topic_id)
            .map(|known| known.name.clone())
            .unwrap_or_default();
    }

    let unknown = topics.extract_if(.., |topic| topic.name.is_empty());
    unknown
        .map(|topic| failed_topic(&topic, ErrorCode::UNKNOWN_TOPIC_ID.0))
        .collect()
}

/// Looks up the ids that older commits did not store, and drops the topics that no longer exist.
fn add_topic_ids(group: &mut OffsetFetchResponseGroup, image: &MetadataImage) {
    for topic in group.topics.iter_mut().filter(|topic| topic.topic_id.is_zero()) {
        topic.topic_id = image.topic(&topic.name).map_or(Uuid::ZERO, |known| known.id);
    }
    group.topics.retain(|topic| !topic.topic_id.is_zero());
}

fn failed_group(request: &OffsetFetchRequestGroup, error_code: i16, version: i16) -> OffsetFetchResponseGroup {
    let mut group = OffsetFetchResponseGroup { group_id: request.group_id.clone(), error_code, ..Default::default() };
    if version < FIRST_VERSION_WITH_GROUP_ERROR {
        group.topics = request
            .topics
            .iter()
            .flatten()
            .map(|topic| failed_topic(topic, error_code))
            .collect();
    }
    group
}

fn failed_topic(topic: &OffsetFetchRequestTopics, error_code: i16) -> OffsetFetchResponseTopics {
    let partitions = topic
        .partition_indexes
        .iter()
        .map(|&partition_index| OffsetFetchResponsePartitions {
            partition_index,
            committed_offset: -1,
            error_code,
            ..Default::default()
        });
    OffsetFetchResponseTopics {
        name: topic.name.clone(),
        topic_id: topic.topic_id,
        partitions: partitions.collect(),
        ..Default::default()
    }
}

fn single_group(body: OffsetFetchRequest) -> OffsetFetchRequestGroup {
    let topics = body.topics.map(|topics| {
        let topics = topics.into_iter().map(|topic| OffsetFetchRequestTopics {
            name: topic.name,
            partition_indexes: topic.partition_indexes,
            ..Default::default()
        });
        topics.collect()
    });
    OffsetFetchRequestGroup { group_id: body.group_id, topics, ..Default::default() }
}

fn single_response(group: OffsetFetchResponseGroup) -> OffsetFetchResponse {
    let partition = |partition: OffsetFetchResponsePartitions| OffsetFetchResponsePartition {
        partition_index: partition.partition_index,
        committed_offset: partition.committed_offset,
        committed_leader_epoch: partition.committed_leader_epoch,
        metadata: partition.metadata,
        error_code: partition.error_code,
        ..Default::default()
    };
    let topics = group.topics.into_iter().map(|topic| OffsetFetchResponseTopic {
        name: topic.name,
        partitions: topic.partitions.into_iter().map(partition).collect(),
        ..Default::default()
    });
    OffsetFetchResponse { error_code: group.error_code, topics: topics.collect(), ..Default::default() }
}
