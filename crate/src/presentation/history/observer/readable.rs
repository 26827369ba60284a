//! How far a consumer can read each partition, according to the partition's leader. From that follow the reasons why a
//! consumer gets no records although it has its partitions: they are unavailable, empty, or read to the end.

use super::Observer;
use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::{ConsumerState, topics};
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::state::{is_log_loaded, latest_leader, server_of};
use crate::protocol::node::TopicPartition;

/// The offsets that bound what a consumer can read of a partition.
pub(super) struct ReadableOffsets {
    pub log_start: i64,
    pub last_stable: i64,
    pub high_watermark: i64,
    pub log_end: i64,
}

/// Why a consumer that has read all that it may read cannot go further.
pub(super) enum ReachedEnd {
    /// An open transaction keeps a `read_committed` consumer from reading further.
    BeforeOpenTransaction,
    /// None of the consumer's partitions has a record.
    OfEmptyPartitions,
    /// The consumer's positions are past existing records, whether it has read them or started after them.
    AfterRecords,
}

impl Observer<'_> {
    /// The offsets of a partition on its current leader, if that has loaded its log.
    pub(super) fn readable_offsets(&self, topic_partition: &TopicPartition) -> Option<ReadableOffsets> {
        let TopicPartition { topic, partition } = topic_partition;
        let lab = self.snapshot.lab;
        let (node, leader) = latest_leader(lab, topic, *partition)?;

        // A broker that is starting replays old metadata, in which it may lead a log that it has not loaded.
        let partition_history = self.history.partitions.get(topic_partition);
        let newest = partition_history.and_then(|history| history.leadership.as_ref());
        let is_former_leader = newest.is_some_and(|newest| newest.leader_epoch > leader.registration.leader_epoch);
        if is_former_leader || !is_log_loaded(&leader) {
            return None;
        }

        let transactions = server_of(lab, node)?.partition_transactions(topic, *partition);
        Some(ReadableOffsets {
            log_start: leader.log_start_offset,
            last_stable: transactions.map_or(leader.high_watermark, |known| known.last_stable_offset),
            high_watermark: leader.high_watermark,
            log_end: leader.log_end_offset,
        })
    }

    /// Why one of a consumer's partitions cannot be read: it is unavailable, or none of its records is replicated.
    pub(super) fn why_unreadable(&self, client_ref: ClientRef, partitions: &[&TopicPartition]) -> Option<Message> {
        partitions.iter().find_map(|partition| {
            if let Some(why) = self.why_unavailable(client_ref, partition) {
                return Some(message!("idle-unavailable", partition = topics::display(partition), why));
            }

            let offsets = self.readable_offsets(partition)?;
            let has_replicated_records = offsets.log_start < offsets.high_watermark;
            let is_unreplicated = !has_replicated_records && offsets.high_watermark < offsets.log_end;
            is_unreplicated.then(|| message!("idle-unreplicated", partition = topics::display(partition)))
        })
    }

    /// The reason that `topics` have no records, if the leaders of all their `partitions` have empty logs.
    pub(super) fn why_empty(&self, topics: &BTreeSet<String>, partitions: &[&TopicPartition]) -> Option<Message> {
        let mut has_deleted_records = false;
        for partition in partitions {
            let Some(offsets) = self.readable_offsets(partition) else {
                // The history still lists the partitions of a deleted topic.
                if self.metadata(partition).is_none() {
                    continue;
                }
                return None;
            };
            if offsets.log_start < offsets.log_end {
                return None;
            }
            has_deleted_records |= offsets.log_start > 0;
        }

        // The consumer has subscribed to a pattern that matches nothing.
        if topics.is_empty() {
            return Some(message!("idle-no-topic"));
        }
        let names = topics.iter().map(|topic| Message::verbatim(format!("`{topic}`")));
        let topics = Message::list(names.collect());
        Some(if has_deleted_records { message!("idle-deleted", topics) } else { message!("idle-no-records", topics) })
    }

    /// Where the consumer has stopped. Returns `None` unless it has reached the readable end of every partition.
    pub(super) fn reached_end(&self, consumer: &ConsumerState) -> Option<ReachedEnd> {
        let mut has_passed_records = false;
        let mut is_blocked_by_transaction = false;
        for (partition, position) in &consumer.positions {
            let offsets = self.readable_offsets(partition)?;
            let position = (*position)?;
            let readable_end = if consumer.is_read_committed { offsets.last_stable } else { offsets.high_watermark };
            if position < readable_end {
                return None;
            }
            has_passed_records |= offsets.log_start < position;
            is_blocked_by_transaction |= position < offsets.high_watermark;
        }

        Some(if is_blocked_by_transaction {
            ReachedEnd::BeforeOpenTransaction
        } else if has_passed_records {
            ReachedEnd::AfterRecords
        } else {
            ReachedEnd::OfEmptyPartitions
        })
    }
}
