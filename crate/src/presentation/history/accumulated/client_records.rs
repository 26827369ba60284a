//! The records that each client has received and processed, and those that it has missed.
//!
//! A record is *received* when a poll returns it, and *processed* when the program has handled it. An offset is
//! *missed* if it was deleted before the client read it.
//!
//! A summarized history (see [`History`]) keeps only a client's newest records one by one, and counts the others. It
//! keeps the offsets of all of them, so it can still tell that a record is repeated.

use std::ops::Range;

use bytes::Bytes;

use super::meter::TopicMeters;
use super::offset_set::OffsetSet;
use super::partitions::is_user_topic;
use super::{ClientHistory, History, kept_prefix};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::event_log::ProcessedRecords;
use crate::protocol::node::{ConsumerRecord, TopicPartition};
use crate::simulator::runner::ProcessedRecord;

/// How many of a client's newest received records a summarized history keeps; likewise of the processed ones.
const RECENT_RECORDS: usize = 64;

/// How many older records a summarized history keeps because they have not been processed.
const UNPROCESSED_MAX: usize = 2_000;

/// How many ranges of missed offsets a client keeps.
const MISSED_MAX: usize = 64;

pub(super) type OffsetsByPartition = BTreeMap<TopicPartition, OffsetSet>;

/// A client's records, across restarts.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClientRecords {
    pub received: Vec<ReceivedRecord>,
    pub processed: Vec<Processed>,
    /// Records that are too old for `received`, and were not processed. The program has perhaps skipped them.
    pub unprocessed: Vec<ReceivedRecord>,
    /// The records that are only counted, by topic.
    pub older_counts: BTreeMap<String, OlderRecordCounts>,
    /// The newest ranges of offsets that were deleted before the client had read them.
    pub missed: Vec<MissedRange>,
    /// A producer's sent records, or a consumer's received ones.
    pub meters: TopicMeters,
    /// How many of the received records an earlier poll of this client had returned too.
    pub received_again: usize,
    /// How many sends were still without a result when the producer went down. They are counted at its restart.
    pub abandoned: usize,
    /// Whether the producer has sent any record with `acks=0`.
    pub has_acks_zero: bool,
    /// How many records of `received` come from the last poll.
    pub(super) last_poll_size: usize,
    /// The offsets that the client has received, by leader epoch. After a truncation, a new leader can write another
    /// record at the same offset, and that record is no repeat.
    received_offsets: BTreeMap<i32, OffsetsByPartition>,
    processed_offsets: OffsetsByPartition,
}

#[derive(Debug, Clone)]
pub(crate) struct MissedRange {
    pub partition: TopicPartition,
    pub offsets: Range<i64>,
    /// The event in which the consumer's position moved past them.
    pub event: u64,
}

/// Counts of the records that a summarized history no longer keeps one by one.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct OlderRecordCounts {
    pub acknowledged: usize,
    /// The sends that failed or were abandoned.
    pub failed: usize,
    pub received: usize,
    /// The records that were processed, including the repeated ones.
    pub processed: usize,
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
    /// An earlier poll of this client returned it too.
    pub is_repeated: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Processed {
    pub record: ProcessedRecord,
    /// The epoch of the leader that wrote the record. A row that the program has selected from its database has none.
    pub leader_epoch: Option<i32>,
    /// This consumer or another member of its group had processed the same offset before.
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
            key: kept_prefix(&record.key),
            value: kept_prefix(&record.value),
            restarts: 0,
            is_repeated: false,
        }
    }
}

impl ClientRecords {
    /// The highest offset in this range that the client has received.
    pub(crate) fn last_received(&self, partition: &TopicPartition, among: &Range<i64>) -> Option<i64> {
        self.received_offsets
            .values()
            .filter_map(|offsets| offsets.get(partition)?.last(among.clone()))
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

    /// Removes the records of the last poll that the program has not got, because a deserializer failed after the first
    /// `returned` of them. Returns how many were removed.
    pub(super) fn take_back(&mut self, returned: usize) -> usize {
        let count = std::mem::take(&mut self.last_poll_size).saturating_sub(returned);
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

    /// Whether the client has processed a database row with the same table, key and value. The offset is not compared,
    /// because it is the row's index in one select, which changes when another row is deleted.
    fn has_processed_row(&self, row: &ProcessedRecord) -> bool {
        self.processed.iter().any(|Processed { record, .. }| {
            record.partition == row.partition && record.key == row.key && record.value == row.value
        })
    }

    /// The leader epoch with which the client last received a record that it has now processed.
    fn leader_epoch_of(&self, record: &ProcessedRecord) -> Option<i32> {
        let received = self.unprocessed.iter().chain(&self.received).rfind(|received| {
            received.offset == record.offset && received.partition == record.partition && received.value == record.value
        })?;
        Some(received.leader_epoch)
    }

    /// Replaces all but the newest processed records with counts.
    fn count_older_processed(&mut self) {
        let older_count = self.processed.len().saturating_sub(RECENT_RECORDS);
        for Processed { record, is_repeated, .. } in self.processed.drain(..older_count) {
            let older = self.older_counts.entry(record.partition.topic).or_default();
            older.processed += 1;
            if is_repeated {
                older.repeated += 1;
            }
        }
    }

    /// Replaces all but the newest received records with counts, and returns the records that it has removed.
    fn take_older_received(&mut self) -> Vec<ReceivedRecord> {
        let older_count = self.received.len().saturating_sub(RECENT_RECORDS);
        let older: Vec<_> = self.received.drain(..older_count).collect();
        for record in &older {
            self.older_counts
                .entry(record.partition.topic.clone())
                .or_default()
                .received += 1;
        }
        older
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
        let by_group = group.and_then(|group| self.group_processed.get(group));
        by_client.is_some_and(has_record) || by_group.is_some_and(has_record)
    }

    /// Adds the records that a program has processed, and marks those that it or its group had processed before.
    pub(super) fn add_processed(&mut self, processing: &ProcessedRecords) {
        let Some(ClientHistory { records, .. }) = self.clients.get_mut(processing.client) else { return };
        let mut group_offsets = processing
            .group
            .clone()
            .map(|group| self.group_processed.entry(group).or_default());

        for record in &processing.records {
            let record =
                ProcessedRecord { key: kept_prefix(&record.key), value: kept_prefix(&record.value), ..record.clone() };

            // A program also processes rows that it has selected from its database. A row has its table's name as its
            // topic, so it is in no known partition. Internal topics are not tracked, so they are recognized by name.
            let is_from_log =
                self.partitions.contains_key(&record.partition) || !is_user_topic(&record.partition.topic);
            let is_repeated = if is_from_log {
                let is_new_to_client = insert_offset(&mut records.processed_offsets, &record);
                let is_new_to_group = match &mut group_offsets {
                    Some(offsets) => insert_offset(offsets, &record),
                    None => true,
                };
                !is_new_to_client || !is_new_to_group
            } else {
                records.has_processed_row(&record)
            };

            let leader_epoch = records.leader_epoch_of(&record);
            records
                .processed
                .push(Processed { record, leader_epoch, is_repeated });
        }
    }

    /// Replaces each client's older received and processed records with counts.
    pub(super) fn summarize_clients(&mut self, lab: &Lab) {
        for client in self.undeclared_clients.values_mut() {
            client.records.take_older_received();
        }

        for (index, client) in lab.experiment().clients.iter().enumerate().take(self.clients.len()) {
            let records = &mut self.clients[index].records;
            records.count_older_processed();

            // An older record stays in `unprocessed` until it is processed, so that a skipped one can still be shown.
            let mut candidates = std::mem::take(&mut records.unprocessed);
            candidates.extend(records.take_older_received());
            if lab.programs().handles_records(index) {
                let group = lab.config_of(client).remove("group.id");
                candidates.retain(|record| !self.is_processed(index, group.as_deref(), record));
                candidates.drain(..candidates.len().saturating_sub(UNPROCESSED_MAX));
                self.clients[index].records.unprocessed = candidates;
            }
        }
    }
}
