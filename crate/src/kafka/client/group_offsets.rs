//! OffsetCommit and OffsetFetch messages, shared by the consumer and the admin client.

use super::exceptions::check;
use super::network::Completion;
use super::topics;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{GroupMetadata, OffsetAndMetadata, Reply, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::offset_commit::{
    OffsetCommitRequest, OffsetCommitRequestPartition, OffsetCommitRequestTopic, OffsetCommitResponse,
};
use crate::protocol::wire::messages::offset_fetch::{
    OffsetFetchRequest, OffsetFetchRequestGroup, OffsetFetchRequestTopics, OffsetFetchResponse,
};

/// The last version of both APIs that identifies topics by name.
pub(super) const LAST_VERSION_BY_NAME: i16 = 9;

pub(super) type Offsets = BTreeMap<TopicPartition, OffsetAndMetadata>;

pub(super) fn reply(offsets: Offsets) -> Reply {
    Reply::Offsets(
        offsets
            .into_iter()
            .map(|(partition, position)| (partition, position.offset))
            .collect(),
    )
}

pub(super) fn commit_request(member: GroupMetadata, offsets: &Offsets) -> OffsetCommitRequest {
    let entries = offsets.iter().map(|(partition, position)| {
        let entry = OffsetCommitRequestPartition {
            partition_index: partition.partition,
            committed_offset: position.offset,
            committed_leader_epoch: position.leader_epoch.unwrap_or(-1),
            committed_metadata: Some(position.metadata.clone()),
            ..Default::default()
        };
        (partition, entry)
    });

    OffsetCommitRequest {
        group_id: member.group_id,
        generation_id_or_member_epoch: member.generation_id,
        member_id: member.member_id,
        group_instance_id: member.group_instance_id,
        topics: topics::by_topic(entries, |name, partitions| OffsetCommitRequestTopic {
            name,
            partitions,
            ..Default::default()
        }),
        ..Default::default()
    }
}

/// Formats offsets like a Java map.
pub(super) fn display(offsets: &Offsets) -> String {
    let entries = offsets
        .iter()
        .map(|(partition, OffsetAndMetadata { offset, leader_epoch, metadata })| {
            let partition = topics::display(partition);
            let epoch = leader_epoch.map_or("null".to_owned(), |epoch| epoch.to_string());
            format!("{partition}=OffsetAndMetadata{{offset={offset}, leaderEpoch={epoch}, metadata='{metadata}'}}")
        });
    format!("{{{}}}", entries.collect::<Vec<_>>().join(", "))
}

/// The result of an OffsetCommit request. It fails with the first error of any partition.
pub(super) fn commit_result(done: &Completion) -> Result<(), ErrorCode> {
    let response: OffsetCommitResponse = done.response()?;
    response
        .topics
        .iter()
        .flat_map(|topic| &topic.partitions)
        .try_for_each(|partition| check(partition.error_code))
}

/// Builds an OffsetFetch request for `partitions`, or with `None` for every partition that has an offset.
pub(super) fn fetch_request(
    group: &str,
    partitions: Option<&[TopicPartition]>,
    require_stable: bool,
) -> OffsetFetchRequest {
    let topic = |name, partition_indexes| OffsetFetchRequestTopics { name, partition_indexes, ..Default::default() };
    let topics = partitions.map(|partitions| topics::indexes_by_topic(partitions, topic));
    let group = OffsetFetchRequestGroup { group_id: group.to_owned(), topics, ..Default::default() };
    OffsetFetchRequest { groups: vec![group], require_stable, ..Default::default() }
}

/// The partitions that have a committed offset, or the first error.
pub(super) fn fetch_result(done: &Completion) -> Result<Offsets, ErrorCode> {
    fetched_entries(done)?
        .into_iter()
        .filter(|entry| !matches!(entry, Ok((_, found)) if found.offset < 0))
        .collect()
}

type FetchedEntry = Result<(TopicPartition, OffsetAndMetadata), ErrorCode>;

/// Each partition's result in an OffsetFetch response. The offset is −1 for a partition that has none.
pub(super) fn fetched_entries(done: &Completion) -> Result<Vec<FetchedEntry>, ErrorCode> {
    let response: OffsetFetchResponse = done.response()?;
    let group = response.groups.first().ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)?;
    check(group.error_code)?;

    let mut entries = Vec::new();
    for topic in &group.topics {
        for entry in &topic.partitions {
            let partition = TopicPartition { topic: topic.name.clone(), partition: entry.partition_index };
            let leader_epoch = Some(entry.committed_leader_epoch).filter(|epoch| *epoch >= 0);
            let metadata = entry.metadata.clone().unwrap_or_default();
            let found = OffsetAndMetadata { offset: entry.committed_offset, leader_epoch, metadata };
            entries.push(check(entry.error_code).map(|()| (partition, found)));
        }
    }
    Ok(entries)
}
