//! OffsetCommit and TxnOffsetCommit, and the fencing of members that no longer own a partition.
//!
//! A transactional request is converted to a plain one, so that one function validates and appends both. In a request,
//! `generation_id_or_member_epoch` is the generation of a classic group or the member's epoch in a consumer group. It is
//! negative if the sender is not a member.

use super::record_key;
use crate::kafka::coordinator::Producer;
use crate::kafka::coordinator::group::classic::ClassicGroup;
use crate::kafka::coordinator::group::consumer::ModernGroup;
use crate::kafka::coordinator::group::record::{GroupRecord, NO_TIME};
use crate::kafka::coordinator::group::shard::Group;
use crate::kafka::coordinator::group::{Context, GroupShard, Identity};
use crate::protocol::node::{GroupState, Note, TopicPartition};
use crate::protocol::wire::messages::group_records::OffsetCommitValue;
use crate::protocol::wire::messages::offset_commit::{
    OffsetCommitRequest, OffsetCommitRequestPartition, OffsetCommitRequestTopic, OffsetCommitResponse,
    OffsetCommitResponsePartition, OffsetCommitResponseTopic,
};
use crate::protocol::wire::messages::txn_offset_commit::{
    TxnOffsetCommitRequest, TxnOffsetCommitRequestTopic, TxnOffsetCommitResponse, TxnOffsetCommitResponsePartition,
    TxnOffsetCommitResponseTopic,
};
use crate::protocol::wire::{ErrorCode, Uuid};

/// The first version of OffsetCommit with the error codes of the consumer protocol.
const MEMBER_EPOCH_VERSION: i16 = 9;

/// The kind of a commit request.
#[derive(Clone, Copy)]
pub(crate) enum Commit {
    Plain { api_version: i16 },
    Transactional(Producer),
}

impl Commit {
    fn producer(self) -> Option<Producer> {
        match self {
            Commit::Plain { .. } => None,
            Commit::Transactional(producer) => Some(producer),
        }
    }
}

impl GroupShard {
    pub(crate) fn commit_offsets(
        &mut self,
        cx: &mut Context<'_>,
        commit: Commit,
        request: OffsetCommitRequest,
    ) -> Result<OffsetCommitResponse, ErrorCode> {
        self.check_committer(cx, commit, &request)?;

        let mut records = Vec::new();
        let mut notes = Vec::new();
        let mut response = OffsetCommitResponse::default();
        for OffsetCommitRequestTopic { name, topic_id, partitions: requested, .. } in request.topics {
            // The shard watches the topic, in order to delete its offsets when the topic is deleted.
            self.offsets
                .watched_topics
                .entry(topic_id)
                .or_insert_with(|| name.clone());
            // Kafka 4.3 stores no topic id with a transactional offset.
            let stored_id = if commit.producer().is_some() { Uuid::ZERO } else { topic_id };

            let mut partitions = Vec::with_capacity(requested.len());
            for partition in requested {
                let partition_index = partition.partition_index;
                let mut result = OffsetCommitResponsePartition { partition_index, ..Default::default() };
                if is_too_large(cx, &partition) {
                    result.error_code = ErrorCode::OFFSET_METADATA_TOO_LARGE.0;
                } else {
                    let value = record_value(stored_id, partition, cx.now.wall_ms, request.retention_time_ms);
                    notes.push(Note::OffsetCommitted {
                        group: request.group_id.clone(),
                        partition: TopicPartition { topic: name.clone(), partition: partition_index },
                        offset: value.offset,
                        producer_id: commit.producer().map(|producer| producer.id),
                    });
                    let key = record_key(&request.group_id, &name, partition_index);
                    records.push(GroupRecord::Offset(key, Some(value)));
                }
                partitions.push(result);
            }
            response
                .topics
                .push(OffsetCommitResponseTopic { name, topic_id, partitions, ..Default::default() });
        }

        cx.append_as(self, commit.producer(), records)?;
        for note in notes {
            cx.note(note);
        }
        Ok(response)
    }

    /// Handles TxnOffsetCommit. The offsets are pending until the transaction's marker is appended to this partition.
    pub(crate) fn commit_transactional_offsets(
        &mut self,
        cx: &mut Context<'_>,
        request: TxnOffsetCommitRequest,
    ) -> Result<TxnOffsetCommitResponse, ErrorCode> {
        let commit = Commit::Transactional(Producer { id: request.producer_id, epoch: request.producer_epoch });
        let request = OffsetCommitRequest {
            group_id: request.group_id,
            generation_id_or_member_epoch: request.generation_id,
            member_id: request.member_id,
            group_instance_id: request.group_instance_id,
            topics: request
                .topics
                .into_iter()
                .map(|topic| plain_topic(cx, topic))
                .collect(),
            ..Default::default()
        };

        let response = self.commit_offsets(cx, commit, request)?;
        let topics = response.topics.into_iter().map(transactional_topic);
        Ok(TxnOffsetCommitResponse { topics: topics.collect(), ..Default::default() })
    }

    /// Checks that the sender may commit offsets for the group.
    fn check_committer(
        &self,
        cx: &mut Context<'_>,
        commit: Commit,
        request: &OffsetCommitRequest,
    ) -> Result<(), ErrorCode> {
        let group = self.groups.get(&request.group_id);
        let has_no_generation = request.generation_id_or_member_epoch < 0;
        let is_anonymous = has_no_generation && request.member_id.is_empty() && request.group_instance_id.is_none();
        let is_group_unused = group.is_none_or(Group::is_empty);
        match (group, commit) {
            (Some(Group::Share(_)), _) => Err(ErrorCode::GROUP_ID_NOT_FOUND),
            // An administrator, or a consumer that assigns its own partitions.
            _ if has_no_generation && is_group_unused => Ok(()),
            // Before KIP-447 a producer did not know the member whose offsets it commits.
            (_, Commit::Transactional(_)) if is_anonymous => Ok(()),
            (Some(Group::Classic(group)), _) => check_classic_member(cx, group, commit, request),
            (Some(Group::Consumer(group)), _) => check_consumer_member(cx, group, commit, request),
            (None, Commit::Plain { api_version: MEMBER_EPOCH_VERSION.. }) => Err(ErrorCode::GROUP_ID_NOT_FOUND),
            (None, _) => Err(ErrorCode::ILLEGAL_GENERATION),
        }
    }
}

/// Despite the name of `offset.metadata.max.bytes`, Kafka counts UTF-16 code units.
fn is_too_large(cx: &Context<'_>, partition: &OffsetCommitRequestPartition) -> bool {
    let metadata = partition.committed_metadata.as_deref().unwrap_or_default();
    metadata.encode_utf16().count() > cx.shared.settings.offset_metadata_length_max
}

/// Checks that a member of a classic group may commit. A plain commit also counts as a heartbeat.
fn check_classic_member(
    cx: &mut Context<'_>,
    group: &ClassicGroup,
    commit: Commit,
    request: &OffsetCommitRequest,
) -> Result<(), ErrorCode> {
    let identity = Identity::new(&request.member_id, &request.group_instance_id);
    group.check_generation(identity, request.generation_id_or_member_epoch)?;
    if commit.producer().is_none() {
        if group.state == GroupState::CompletingRebalance {
            return Err(ErrorCode::REBALANCE_IN_PROGRESS);
        }
        group.renew_session(cx, identity.member_id);
    }
    Ok(())
}

/// Checks that a member of a consumer group may commit. An older member epoch is accepted if the member has owned all
/// partitions of the request ever since that epoch (KIP-1251).
fn check_consumer_member(
    cx: &Context<'_>,
    group: &ModernGroup,
    commit: Commit,
    request: &OffsetCommitRequest,
) -> Result<(), ErrorCode> {
    let member = group
        .members
        .get(&request.member_id)
        .ok_or(ErrorCode::UNKNOWN_MEMBER_ID)?;
    let stale_epoch_error = match commit {
        // A member of the consumer protocol needs a version that has that protocol's error codes.
        Commit::Plain { api_version } if member.classic().is_none() => {
            if api_version < MEMBER_EPOCH_VERSION {
                return Err(ErrorCode::UNSUPPORTED_VERSION);
            }
            ErrorCode::STALE_MEMBER_EPOCH
        }
        Commit::Plain { .. } | Commit::Transactional(_) => ErrorCode::ILLEGAL_GENERATION,
    };

    let epoch = request.generation_id_or_member_epoch;
    let current = &member.current;
    let was_owned_in_epoch = |topic: &OffsetCommitRequestTopic| {
        let accepted = topic
            .partitions
            .iter()
            .filter(|partition| !is_too_large(cx, partition));
        let mut partitions = accepted.map(|partition| (topic.topic_id, partition.partition_index));
        partitions.all(|partition| current.epoch_of(&partition).is_some_and(|since| since <= epoch))
    };

    let is_valid = epoch == current.epoch || (epoch < current.epoch && request.topics.iter().all(was_owned_in_epoch));
    if is_valid { Ok(()) } else { Err(stale_epoch_error) }
}

fn record_value(
    topic_id: Uuid,
    partition: OffsetCommitRequestPartition,
    now_ms: i64,
    retention_ms: i64,
) -> OffsetCommitValue {
    OffsetCommitValue {
        offset: partition.committed_offset,
        leader_epoch: partition.committed_leader_epoch,
        metadata: partition.committed_metadata.unwrap_or_default(),
        commit_timestamp: now_ms,
        expire_timestamp: if retention_ms == NO_TIME { NO_TIME } else { now_ms.saturating_add(retention_ms) },
        topic_id,
        ..Default::default()
    }
}

/// Converts a topic of an OffsetCommit response to one of a TxnOffsetCommit response.
fn transactional_topic(topic: OffsetCommitResponseTopic) -> TxnOffsetCommitResponseTopic {
    let partitions = topic
        .partitions
        .iter()
        .map(|partition| TxnOffsetCommitResponsePartition {
            partition_index: partition.partition_index,
            error_code: partition.error_code,
            ..Default::default()
        });
    TxnOffsetCommitResponseTopic { name: topic.name, partitions: partitions.collect(), ..Default::default() }
}

/// Converts a topic of a TxnOffsetCommit request to one of an OffsetCommit request.
fn plain_topic(cx: &Context<'_>, topic: TxnOffsetCommitRequestTopic) -> OffsetCommitRequestTopic {
    let partitions = topic
        .partitions
        .into_iter()
        .map(|partition| OffsetCommitRequestPartition {
            partition_index: partition.partition_index,
            committed_offset: partition.committed_offset,
            committed_leader_epoch: partition.committed_leader_epoch,
            committed_metadata: partition.committed_metadata,
            ..Default::default()
        });
    OffsetCommitRequestTopic {
        topic_id: cx.image.topic(&topic.name).map_or(Uuid::ZERO, |topic| topic.id),
        name: topic.name,
        partitions: partitions.collect(),
        ..Default::default()
    }
}
