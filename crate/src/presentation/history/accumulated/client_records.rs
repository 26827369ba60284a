//! The records that each consumer has received from its polls and that its program has processed, and a few totals for
//! each producer.
//!
//! A long run evicts a client's old records, and keeps only their counts and offsets (see `eviction.rs`). The offsets
//! are enough to tell that a record is received or processed a second time.

use std::ops::Range;

use bytes::Bytes;

use super::meter::TopicMeters;
use super::offset_set::OffsetSet;
use super::{ClientHistory, History, is_user_topic, truncated_copy};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::presentation::history::event_log::ProcessedRecords;
use crate::protocol::node::{ConsumerRecord, TopicPartition};
use crate::simulator::runner::ProcessedRecord;
use crate::simulator::sim::TraceHash;

/// How many ranges of missed offsets a client keeps.
const MISSED_MAX: usize = 64;

pub(super) type OffsetsByPartition = BTreeMap<TopicPartition, OffsetSet>;

/// A client's records, across restarts.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClientRecords {
    /// The number and rate of a producer's sent records, or of a consumer's received ones.
    pub meters: TopicMeters,
    /// The counts of the evicted records, by topic.
    pub older_counts: BTreeMap<String, OlderRecordCounts>,

    // For a producer.
    /// How many sends were still without a result when the producer went down. They are counted at its restart.
    pub abandoned: usize,
    /// Whether the producer has sent any record with `acks=0`.
    pub has_acks_zero: bool,

    // For a consumer.
    pub received: Vec<ReceivedRecord>,
    pub processed: Vec<Processed>,
    /// The records that were evicted from `received` without having been processed. The program may have skipped them.
    pub evicted_unprocessed: Vec<ReceivedRecord>,
    /// The newest ranges of missed offsets.
    pub missed: Vec<MissedRange>,
    /// How many of the received records an earlier poll of this client had returned too.
    pub received_again: usize,
    /// How many records of `received` come from the last poll.
    pub(super) last_poll_size: usize,
    /// The offsets that the client has received, by leader epoch. After a truncation, a new leader can write another
    /// record at the same offset, and that record is no repeat.
    received_offsets: BTreeMap<i32, OffsetsByPartition>,
    processed_offsets: OffsetsByPartition,
    /// The hashes of the database rows that the client has processed. Eviction keeps them.
    processed_rows: BTreeSet<u64>,
}

/// Offsets that were deleted before a consumer had read them.
#[derive(Debug, Clone)]
pub(crate) struct MissedRange {
    pub partition: TopicPartition,
    pub offsets: Range<i64>,
    /// The event in which the consumer's position moved past them.
    pub event: u64,
}

/// Counts of a client's evicted records in one topic.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct OlderRecordCounts {
    /// The sends that were acknowledged.
    pub acknowledged: usize,
    /// The sends that failed or were abandoned.
    pub failed: usize,
    pub received: usize,
    /// The records that were processed, including the repeated ones.
    pub processed: usize,
    /// The processed records that had been processed before.
    pub repeated: usize,
}

/// A record that a poll returned.
#[derive(Debug, Clone)]
pub(crate) struct ReceivedRecord {
    pub partition: TopicPartition,
    pub offset: i64,
    pub leader_epoch: i32,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
    /// How often the client had restarted by then.
    pub restarts: u32,
    /// Whether an earlier poll of this client returned the record too.
    pub is_repeated: bool,
}

/// A record that a program has processed. It can also be a row that the program has selected from its database.
#[derive(Debug, Clone)]
pub(crate) struct Processed {
    pub record: ProcessedRecord,
    /// The epoch of the leader that wrote the record. A database row has none.
    pub leader_epoch: Option<i32>,
    /// Whether this consumer or another member of its group had processed the same offset before.
    pub is_repeated: bool,
}

/// Adds a record's offset to a set, and returns whether it is new there.
fn insert_offset(offsets: &mut OffsetsByPartition, record: &ProcessedRecord) -> bool {
    offsets
        .entry(record.partition.clone())
        .or_default()
        .insert(record.offset)
}

impl ReceivedRecord {
    pub(crate) fn new(record: &ConsumerRecord) -> ReceivedRecord {
        ReceivedRecord {
            partition: record.partition.clone(),
            offset: record.offset,
            leader_epoch: record.leader_epoch,
            key: truncated_copy(&record.key),
            value: truncated_copy(&record.value),
            restarts: 0,
            is_repeated: false,
        }
    }
}

impl ClientRecords {
    /// The highest offset in this range that the client has received.
    pub(crate) fn last_received(&self, partition: &TopicPartition, range: &Range<i64>) -> Option<i64> {
        self.received_offsets
            .values()
            .filter_map(|offsets| offsets.get(partition)?.last(range.clone()))
            .max()
    }

    /// Adds a record that a poll has returned, after the client has restarted this many times.
    pub(super) fn add_received(&mut self, record: &ConsumerRecord, restarts: u32) {
        let offsets = self.received_offsets.entry(record.leader_epoch).or_default();
        let is_new = offsets
            .entry(record.partition.clone())
            .or_default()
            .insert(record.offset);
        self.received_again += usize::from(!is_new);
        self.received
            .push(ReceivedRecord { is_repeated: !is_new, restarts, ..ReceivedRecord::new(record) });
    }

    /// Removes the records of the last poll that never reached the program, because a deserializer failed after the
    /// first `delivered_count`. Returns how many were removed.
    pub(super) fn discard_undelivered(&mut self, delivered_count: usize) -> usize {
        let count = std::mem::take(&mut self.last_poll_size).saturating_sub(delivered_count);
        for record in self.received.drain(self.received.len().saturating_sub(count)..) {
            if record.is_repeated {
                self.received_again -= 1;
            } else if let Some(offsets) = self.received_offsets.get_mut(&record.leader_epoch) {
                offsets.entry(record.partition).or_default().remove(record.offset);
            }
        }
        count
    }

    /// Remembers a range of missed offsets, and forgets the oldest range beyond [`MISSED_MAX`].
    pub(super) fn add_missed(&mut self, missed: MissedRange) {
        self.missed.drain(..self.missed.len().saturating_sub(MISSED_MAX - 1));
        self.missed.push(missed);
    }

    /// Forgets the offsets of a topic that was deleted and created again.
    pub(super) fn forget_offsets(&mut self, topic: &str) {
        self.missed.retain(|missed| missed.partition.topic != topic);
        for offsets in self
            .received_offsets
            .values_mut()
            .chain([&mut self.processed_offsets])
        {
            offsets.retain(|partition, _| partition.topic != topic);
        }
    }

    /// Records that the client has processed a database row, and returns whether it is new. A row is identified by its
    /// table, key and value. Its offset is only its index in one select, which changes when another row is deleted.
    fn insert_row(&mut self, row: &ProcessedRecord) -> bool {
        let mut hash = TraceHash::default();
        hash.bytes(row.partition.topic.as_bytes());
        hash.bytes(row.key.as_deref().unwrap_or_default());
        hash.bytes(row.value.as_deref().unwrap_or_default());
        self.processed_rows.insert(hash.value())
    }

    /// The leader epoch with which the client last received a record that it has now processed.
    fn leader_epoch_of(&self, record: &ProcessedRecord) -> Option<i32> {
        let is_same = |other: &&ReceivedRecord| {
            other.offset == record.offset && other.partition == record.partition && other.value == record.value
        };
        let mut received = self.evicted_unprocessed.iter().chain(&self.received);
        Some(received.rfind(is_same)?.leader_epoch)
    }
}

impl History {
    /// Whether a client or a member of its group has processed an offset.
    pub(crate) fn is_processed(&self, client: usize, group: Option<&str>, record: &ReceivedRecord) -> bool {
        let has_record = |processed: &OffsetsByPartition| {
            processed
                .get(&record.partition)
                .is_some_and(|offsets| offsets.contains(record.offset))
        };
        let by_client = self
            .clients
            .get(client)
            .map(|client| &client.records.processed_offsets);
        let by_group = group.and_then(|group| self.processed_by_group.get(group));
        by_client.is_some_and(has_record) || by_group.is_some_and(has_record)
    }

    /// Adds the records that a program has processed, and flags those that it or its group had processed before.
    pub(super) fn add_processed(&mut self, processing: &ProcessedRecords) {
        let Some(ClientHistory { records, .. }) = self.clients.get_mut(processing.client) else { return };
        let mut group_offsets = processing
            .group
            .clone()
            .map(|group| self.processed_by_group.entry(group).or_default());

        for record in &processing.records {
            let record = ProcessedRecord {
                key: truncated_copy(&record.key),
                value: truncated_copy(&record.value),
                ..record.clone()
            };

            // A database row has its table's name as its topic, so the history does not track its partition. Internal
            // topics are not tracked either, so they are excluded.
            let is_tracked = self.partitions.contains_key(&record.partition);
            let is_database_row = !is_tracked && is_user_topic(&record.partition.topic);
            let is_repeated = if is_database_row {
                !records.insert_row(&record)
            } else {
                let is_new_to_client = insert_offset(&mut records.processed_offsets, &record);
                let is_new_to_group = match &mut group_offsets {
                    Some(offsets) => insert_offset(offsets, &record),
                    None => true,
                };
                !is_new_to_client || !is_new_to_group
            };

            let leader_epoch = records.leader_epoch_of(&record);
            records
                .processed
                .push(Processed { record, leader_epoch, is_repeated });
        }
    }
}
