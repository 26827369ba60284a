//! The logs as they are on the replicas' disks, and the outcome of each send.
//!
//! [`Logs::read`] reads each partition (`partition`, `replica`), looks up each send's record there, and marks the
//! records that are duplicated, reordered, or written although their send failed. The replicas of a partition can
//! differ, so all of this is judged by its *reference log*, which is usually the leader's. A *send* is one call of a
//! producer's `send`. A *mark* is the label that the page puts on a record.
//!
//! A long live run has a *summarized* history. Then only the end of each log is read, and only the *recent* sends are
//! known one by one. The others are "only counted".

mod metadata;
mod partition;
mod replica;

pub(crate) use metadata::CommittedPartition;
pub(crate) use partition::PartitionLogs;
pub(crate) use replica::{DecodedRecord, LogEntry, ReplicaLog, decode, visit_records};

use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{Append, History, SendState, TrackedSend};
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::{TopicPartition, earliest};

/// Every partition of every topic that is not internal.
pub(crate) struct Logs<'a> {
    history: &'a History,
    pub partitions: BTreeMap<TopicPartition, PartitionLogs>,
    /// The presence of each of the history's recent sends, in their order.
    presence: Vec<Presence>,
    /// How many records of the recent sends are later copies.
    duplicates: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Presence {
    /// The record is not in the log, but is not lost either, because it is unacknowledged or still in the network.
    Absent,
    /// The offset of its first copy.
    InLog(i64),
    /// Removed by retention or compaction, or with its topic.
    Deleted,
    /// The record was acknowledged, and is not in the log.
    Lost,
}

/// Counts of the records in all logs.
#[derive(Default)]
pub(crate) struct LogTotals {
    /// The records in the logs, without transaction markers.
    pub in_log: usize,
    pub deleted: usize,
    pub lost: usize,
    pub lost_with_acks_all: usize,
    pub duplicates: usize,
}

/// One append of a send's record that the reference log has.
struct CopyInLog<'a> {
    send: &'a TrackedSend,
    append: &'a Append,
    /// The first send of the same record, as an index into the recent sends.
    original_index: usize,
}

impl<'a> Logs<'a> {
    /// Reads all logs. `opened` is an offset that the reader looks at. Its log is read from there even if the history
    /// is summarized.
    pub(crate) fn read(lab: &Lab, history: &'a History, opened: Option<&(TopicPartition, i64)>) -> Logs<'a> {
        let read = |name: &TopicPartition| {
            let opened = opened
                .filter(|(partition, _)| partition == name)
                .map(|(_, offset)| *offset);
            Some((name.clone(), PartitionLogs::read(lab, history, name, opened)?))
        };
        let partitions = history.partitions.keys().filter_map(read).collect();
        let mut logs = Logs { history, partitions, presence: Vec::new(), duplicates: 0 };

        logs.presence = history.sends.retained().iter().map(|send| logs.find(send)).collect();
        logs.mark_duplicates();
        logs.mark_reordered_and_written();
        logs
    }

    fn log_of(&self, send: &TrackedSend) -> Option<&PartitionLogs> {
        if send.is_topic_recreated {
            return None;
        }
        self.partitions.get(send.partition.as_ref()?)
    }

    /// What has become of a send's record. Each append of the record is a *copy*, and the first of these applies:
    ///
    /// 1. A copy is in the reference log.
    /// 2. A copy has been deleted.
    /// 3. The partition has no decided leader, and a copy is in a replica that may still be elected.
    /// 4. The record is lost if its producer takes it as written. Otherwise it is only absent.
    fn find(&self, send: &TrackedSend) -> Presence {
        let is_expected_in_log = send.state == SendState::Acknowledged && !send.in_network;
        let missing = if is_expected_in_log { Presence::Lost } else { Presence::Absent };

        let Some(log) = self.log_of(send) else {
            // The record was appended, but its partition no longer exists.
            if !send.appends.is_empty() {
                return Presence::Deleted;
            }
            // Internal topics are not tracked.
            return if send.topic.starts_with("__") { Presence::Absent } else { missing };
        };

        let copies = || send.appends.iter().map(|append| log.presence(append));
        if let Some(in_log) = copies().find(|copy| matches!(copy, Presence::InLog(_))) {
            return in_log;
        }
        if copies().any(|copy| copy == Presence::Deleted) {
            return Presence::Deleted;
        }

        let is_in_candidate = |append: &&Append| {
            log.candidates()
                .iter()
                .any(|replica| replica.has_had(append.leader_epoch, append.offset))
        };
        if log.is_undecided
            && let Some(append) = send.appends.iter().find(is_in_candidate)
        {
            return Presence::InLog(append.offset);
        }
        missing
    }

    /// Marks and counts the duplicates. Of all copies of one record, every one but the earliest is a duplicate.
    fn mark_duplicates(&mut self) {
        let sends = self.history.sends.retained();
        let has_copies = sends
            .iter()
            .any(|send| send.appends.len() > 1 || send.original_id != send.id);
        if !has_copies {
            return;
        }

        let copies = self.copies_in_logs();
        // The earliest copy of each record, at its `original_index`.
        let mut earliest_appends: Vec<Option<&Append>> = vec![None; sends.len()];
        for copy in &copies {
            let earliest_append = &mut earliest_appends[copy.original_index];
            *earliest_append = earliest(&[*earliest_append, Some(copy.append)]);
        }

        for CopyInLog { send, append, original_index } in copies {
            let has_earlier_copy = earliest_appends[original_index] < Some(append);
            if has_earlier_copy {
                self.mark_duplicate(send, append.offset);
            }
        }
    }

    /// The copies of the recent sends in the reference logs, without those in open and aborted transactions.
    fn copies_in_logs(&self) -> Vec<CopyInLog<'a>> {
        let sends = &self.history.sends;
        let mut copies = Vec::new();
        for (index, send) in sends.retained().iter().enumerate() {
            let Some(log) = self.log_of(send) else { continue };
            // If the first send is only counted, this send takes its place.
            let original_index =
                if send.original_id == send.id { index } else { sends.index_of(send.original_id).unwrap_or(index) };
            for append in &send.appends {
                // At this point, only transactions and compaction have marked entries.
                let has_mark = log.entry_at(append.offset).is_some_and(|entry| entry.mark.is_some());
                if matches!(log.presence(append), Presence::InLog(_)) && !has_mark {
                    copies.push(CopyInLog { send, append, original_index });
                }
            }
        }
        copies
    }

    fn mark_duplicate(&mut self, send: &TrackedSend, offset: i64) {
        self.duplicates += 1;

        let Some(log) = send.partition.as_ref().and_then(|name| self.partitions.get_mut(name)) else { return };
        if let Ok(index) = log.entries.binary_search_by_key(&offset, |entry| entry.offset) {
            log.entries[index].mark = Some(RecordStatus::Duplicate);
        }
    }

    /// Marks the records that were written although their send failed, and those that follow a record which the same
    /// client sent later.
    fn mark_reordered_and_written(&mut self) {
        for log in self.partitions.values_mut() {
            // The highest send order of each client so far in this log.
            let mut highest_orders = BTreeMap::new();
            for entry in &mut log.entries {
                let Some(send) = entry.send.and_then(|id| self.history.sends.get(id)) else { continue };
                let Some(sender) = send.sender else { continue };
                let highest_order = highest_orders.entry(sender).or_insert(0);

                // A real client's retry can be a new send, so its records are ordered by the client's own numbers.
                let order = send.observed_id.unwrap_or(send.id as u64);
                // A failed send is not the record's result if another attempt represents the record.
                if send.state == SendState::Failed && !send.is_extra_attempt {
                    entry.mark.get_or_insert(RecordStatus::Written);
                } else if order < *highest_order {
                    entry.mark.get_or_insert(RecordStatus::Reordered);
                }
                *highest_order = order.max(*highest_order);
            }
        }
    }

    /// The entries that were read of all reference logs, by partition and offset.
    pub(crate) fn entries(&self) -> impl Iterator<Item = &LogEntry> {
        self.partitions.values().flat_map(|log| &log.entries)
    }

    /// Whether and where a send's record is in its log. Returns `None` for a send that is only counted.
    pub(crate) fn presence(&self, send: usize) -> Option<Presence> {
        self.presence.get(self.history.sends.index_of(send)?).copied()
    }

    pub(crate) fn is_lost(&self, send: usize) -> bool {
        self.presence(send) == Some(Presence::Lost)
    }

    pub(crate) fn is_in_log(&self, send: usize) -> bool {
        matches!(self.presence(send), Some(Presence::InLog(_)))
    }

    /// Counts the records, including the sends that are only counted, and the parts of the logs that were not read.
    pub(crate) fn totals(&self, lab: &Lab) -> LogTotals {
        let never_appended = self.history.sends.never_appended;
        let mut totals = LogTotals {
            lost: never_appended.total,
            lost_with_acks_all: never_appended.with_acks_all,
            duplicates: self.duplicates,
            ..LogTotals::default()
        };
        for (send, presence) in self.history.sends.retained().iter().zip(&self.presence) {
            if *presence == Presence::Lost {
                totals.lost += 1;
                if send.acks_all {
                    totals.lost_with_acks_all += 1;
                }
            }
        }

        for (name, log) in &self.partitions {
            let Some(history) = self.history.partitions.get(name) else { continue };
            let count = log.count(lab, history, name);
            totals.in_log += count.in_log;
            totals.deleted += count.deleted;
            log.count_older_sends(history, &mut totals);
        }

        totals
    }
}
