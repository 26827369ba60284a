//! The removal of offsets and groups: by request, by expiry (KIP-211, KIP-496), and with their topic.
//!
//! Each removal appends tombstones. A pending offset belongs to an open transaction. A watched topic is one that has had
//! offsets, and that the shard therefore checks for deletion.

use super::{PartitionOffsets, record_key};
use crate::basics::ordered::BTreeSet;
use crate::kafka::coordinator::group::record::{GroupRecord, NO_TIME};
use crate::kafka::coordinator::group::shard::{Group, note_state};
use crate::kafka::coordinator::group::{Context, GroupShard};
use crate::protocol::node::{GroupState, Note, TopicPartition};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::offset_delete::{
    OffsetDeleteRequest, OffsetDeleteResponse, OffsetDeleteResponsePartition, OffsetDeleteResponseTopic,
};

/// Tombstones are split into batches well below the default `max.message.bytes`, so that any group can be deleted.
const TOMBSTONE_BATCH_BYTES_MAX: usize = 512 << 10;
/// The most bytes that a tombstone takes apart from its group id: the longest topic name and the record's overhead.
const TOMBSTONE_BYTES_MAX: usize = 280;

impl Group {
    /// Whether the group can have committed offsets. A share group has none, and never expires.
    fn commits_offsets(&self) -> bool {
        !matches!(self, Group::Share(_))
    }

    /// The topics that the group subscribes to, or `None` if it may be subscribed to any topic.
    fn subscribed_topics(&self) -> Option<BTreeSet<String>> {
        if self.is_empty() {
            return Some(BTreeSet::new());
        }
        match self {
            Group::Classic(group) => group.subscribed_topics.clone(),
            Group::Consumer(group) | Group::Share(group) => {
                Some(group.subscribed_topics().into_iter().cloned().collect())
            }
        }
    }
}

impl GroupShard {
    pub(crate) fn delete_offsets(
        &mut self,
        cx: &mut Context<'_>,
        request: OffsetDeleteRequest,
    ) -> Result<OffsetDeleteResponse, ErrorCode> {
        let group = self
            .groups
            .get(&request.group_id)
            .filter(|group| group.commits_offsets());
        let group = group.ok_or(ErrorCode::GROUP_ID_NOT_FOUND)?;
        if !group.is_empty() && matches!(group, Group::Classic(classic) if !classic.is_of_consumers()) {
            return Err(ErrorCode::NON_EMPTY_GROUP);
        }

        let subscribed = group.subscribed_topics();
        let mut deleted = BTreeSet::new();
        let mut response = OffsetDeleteResponse::default();
        for topic in request.topics {
            let indexes = topic.partitions.iter().map(|partition| partition.partition_index);
            let error = if subscribed.as_ref().is_none_or(|topics| topics.contains(&topic.name)) {
                ErrorCode::GROUP_SUBSCRIBED_TO_TOPIC
            } else {
                for partition in indexes.clone() {
                    deleted.insert(TopicPartition { topic: topic.name.clone(), partition });
                }
                ErrorCode::NONE
            };

            let result = |partition_index| OffsetDeleteResponsePartition {
                partition_index,
                error_code: error.0,
                ..Default::default()
            };
            let partitions = indexes.map(result).collect();
            response
                .topics
                .push(OffsetDeleteResponseTopic { name: topic.name, partitions, ..Default::default() });
        }

        self.delete_offsets_if(cx, &request.group_id, |partition, _| deleted.contains(partition))?;
        Ok(response)
    }

    pub(crate) fn delete_group(&mut self, cx: &mut Context<'_>, group_id: &str) -> Result<(), ErrorCode> {
        let group = self.groups.get(group_id).ok_or(ErrorCode::GROUP_ID_NOT_FOUND)?;
        if !group.is_empty() {
            return Err(ErrorCode::NON_EMPTY_GROUP);
        }

        let tombstones = group.tombstones();
        let generation = group.generation();
        self.delete_offsets_if(cx, group_id, |_, _| true)?;
        cx.append(self, tombstones)?;
        note_state(cx, group_id, GroupState::Dead, generation);
        Ok(())
    }

    /// Deletes expired offsets, and empty groups without offsets.
    pub(crate) fn expire_offsets(&mut self, cx: &mut Context<'_>) {
        self.delete_offsets_of_deleted_topics(cx);
        for group_id in self.groups.keys().cloned().collect::<Vec<_>>() {
            // What cannot be appended now is found again by the next check.
            let _ = self.expire_group(cx, &group_id);
        }
    }

    /// Deletes a group's expired offsets, and then the group if it has neither members nor offsets. An offset does not
    /// expire while the group subscribes to its topic or a transaction is about to replace it.
    fn expire_group(&mut self, cx: &mut Context<'_>, group_id: &str) -> Result<(), ErrorCode> {
        let Some(group) = self.groups.get(group_id).filter(|group| group.commits_offsets()) else { return Ok(()) };
        let Some(subscribed) = group.subscribed_topics() else { return Ok(()) };
        let is_empty = group.is_empty();
        let empty_since_ms = match group {
            // The retention time of a classic group that has had members counts from when it became empty.
            Group::Classic(classic) if is_empty && !classic.protocol_type.is_empty() => classic.state_timestamp_ms,
            // During a rebalance the subscriptions are about to change, so nothing expires.
            Group::Classic(classic) if !is_empty && classic.state != GroupState::Stable => return Ok(()),
            // Otherwise the retention time counts from each offset's commit.
            _ => NO_TIME,
        };

        let now_ms = cx.now.wall_ms;
        let retention_ms = cx.shared.settings.offsets_retention_ms;
        self.delete_offsets_if(cx, group_id, |partition, offsets| {
            let Some(stored) = &offsets.committed else { return false };
            let expires_ms = if stored.value.expire_timestamp != NO_TIME {
                // An old version of OffsetCommit let the client choose the expiry time.
                stored.value.expire_timestamp
            } else if empty_since_ms != NO_TIME {
                empty_since_ms.saturating_add(retention_ms)
            } else {
                stored.value.commit_timestamp.saturating_add(retention_ms)
            };
            now_ms >= expires_ms && offsets.pending.is_empty() && !subscribed.contains(&partition.topic)
        })?;

        if is_empty && !self.offsets.groups.contains_key(group_id) {
            self.delete_group(cx, group_id)?;
        }
        Ok(())
    }

    /// Deletes the offsets of topics that no longer exist. A topic stays watched until its tombstones are appended, so
    /// a failure is retried.
    pub(crate) fn delete_offsets_of_deleted_topics(&mut self, cx: &mut Context<'_>) {
        let deleted = self
            .offsets
            .watched_topics
            .iter()
            .filter(|(id, _)| cx.image.topic_by_id(**id).is_none());
        for (topic_id, name) in deleted.map(|(id, name)| (*id, name.clone())).collect::<Vec<_>>() {
            // A new topic of the same name may have offsets already. Those carry its id, and stay.
            let is_obsolete = |partition: &TopicPartition, offsets: &PartitionOffsets| {
                let mut stored = offsets.committed.iter().chain(offsets.pending.values());
                partition.topic == name && stored.all(|stored| stored.is_for(topic_id))
            };

            let group_ids: Vec<String> = self.offsets.groups.keys().cloned().collect();
            let appended = group_ids
                .iter()
                .try_for_each(|group_id| self.delete_offsets_if(cx, group_id, is_obsolete));
            if appended.is_ok() {
                self.offsets.watched_topics.remove(&topic_id);
            }
        }
    }

    fn delete_offsets_if(
        &mut self,
        cx: &mut Context<'_>,
        group_id: &str,
        condition: impl Fn(&TopicPartition, &PartitionOffsets) -> bool,
    ) -> Result<(), ErrorCode> {
        let matching = self
            .offsets
            .of_group(group_id)
            .filter(|(partition, offsets)| condition(partition, offsets));
        let partitions: Vec<TopicPartition> = matching.map(|(partition, _)| partition.clone()).collect();

        let tombstones_per_batch = TOMBSTONE_BATCH_BYTES_MAX.div_ceil(group_id.len() + TOMBSTONE_BYTES_MAX);
        for batch in partitions.chunks(tombstones_per_batch) {
            let keys = batch
                .iter()
                .map(|partition| record_key(group_id, &partition.topic, partition.partition));
            cx.append(self, keys.map(|key| GroupRecord::Offset(key, None)).collect())?;
            for partition in batch {
                cx.note(Note::OffsetDeleted { group: group_id.to_string(), partition: partition.clone() });
            }
        }
        Ok(())
    }
}
