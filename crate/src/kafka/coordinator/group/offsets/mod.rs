//! Committed offsets, and the offsets that open transactions will commit.

mod commit;
mod delete;
mod fetch;

pub(crate) use commit::Commit;

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::coordinator::RecordPosition;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::Uuid;
use crate::protocol::wire::messages::group_records::{OffsetCommitKey, OffsetCommitValue};

#[derive(Debug, Clone, Default)]
pub(crate) struct OffsetStore {
    /// The offsets of each group, by group id. No inner map is empty, and each entry has an offset.
    groups: BTreeMap<String, BTreeMap<TopicPartition, PartitionOffsets>>,
    /// The groups and partitions in each producer's open transaction.
    transactions: BTreeMap<i64, BTreeSet<(String, TopicPartition)>>,
    /// The names of the topics that have had offsets, to detect a deletion without visiting every group.
    watched_topics: BTreeMap<Uuid, String>,
}

/// One group's offsets for one partition.
#[derive(Debug, Clone, Default)]
pub(crate) struct PartitionOffsets {
    pub committed: Option<StoredOffset>,
    /// The offsets of open transactions, by producer id.
    pub pending: BTreeMap<i64, StoredOffset>,
}

#[derive(Debug, Clone)]
pub(crate) struct StoredOffset {
    pub value: OffsetCommitValue,
    /// The record's own offset in `__consumer_offsets`.
    record_offset: i64,
}

impl StoredOffset {
    /// Whether the offset is for this topic, and not another of the same name. Not every record and request has a
    /// topic id.
    fn is_for(&self, topic_id: Uuid) -> bool {
        self.value.topic_id.is_zero() || topic_id.is_zero() || self.value.topic_id == topic_id
    }
}

impl OffsetStore {
    pub(crate) fn of_group(&self, group_id: &str) -> impl Iterator<Item = (&TopicPartition, &PartitionOffsets)> {
        self.groups.get(group_id).into_iter().flatten()
    }

    fn get(&self, group_id: &str, partition: &TopicPartition) -> Option<&PartitionOffsets> {
        self.groups.get(group_id)?.get(partition)
    }

    /// Applies an offset record. A tombstone also removes the pending offsets of its partition.
    pub(crate) fn replay(&mut self, position: RecordPosition, key: OffsetCommitKey, value: Option<OffsetCommitValue>) {
        let partition = TopicPartition { topic: key.topic, partition: key.partition };
        let Some(value) = value else { return self.remove(&key.group, &partition) };

        if let Some(producer_id) = position.transaction {
            self.transactions
                .entry(producer_id)
                .or_default()
                .insert((key.group.clone(), partition.clone()));
        }

        let offsets = self
            .groups
            .entry(key.group)
            .or_default()
            .entry(partition)
            .or_default();
        let stored = StoredOffset { value, record_offset: position.offset };
        match position.transaction {
            Some(producer_id) => offsets.pending.insert(producer_id, stored),
            None => offsets.committed.replace(stored),
        };
    }

    /// Commits or discards a producer's pending offsets. A pending offset does not replace a committed one whose record
    /// comes later in the log, because compaction keeps the later record.
    pub(crate) fn end_transaction(&mut self, producer_id: i64, committed: bool) {
        for (group_id, partition) in self.transactions.remove(&producer_id).unwrap_or_default() {
            let offsets = self
                .groups
                .get_mut(&group_id)
                .and_then(|group| group.get_mut(&partition));
            let Some(offsets) = offsets else { continue };

            let pending = offsets.pending.remove(&producer_id);
            if committed
                && let Some(pending) = pending
                && offsets
                    .committed
                    .as_ref()
                    .is_none_or(|stored| stored.record_offset <= pending.record_offset)
            {
                offsets.committed = Some(pending);
            }

            if offsets.committed.is_none() && offsets.pending.is_empty() {
                self.remove(&group_id, &partition);
            }
        }
    }

    pub(crate) fn watch_all_topics(&mut self, image: &MetadataImage) {
        let partitions = self.groups.values().flat_map(|group| group.keys());
        for topic in partitions.filter_map(|partition| image.topic(&partition.topic)) {
            self.watched_topics
                .entry(topic.id)
                .or_insert_with(|| topic.name.clone());
        }
    }

    fn remove(&mut self, group_id: &str, partition: &TopicPartition) {
        let Some(group) = self.groups.get_mut(group_id) else { return };
        group.remove(partition);
        if group.is_empty() {
            self.groups.remove(group_id);
        }
    }
}

fn record_key(group_id: &str, topic: &str, partition: i32) -> OffsetCommitKey {
    OffsetCommitKey { group: group_id.to_string(), topic: topic.to_string(), partition, ..Default::default() }
}
