//! Finds the records that are duplicated, reordered, written although their send failed, or missing from the leader's
//! log. It stores each result in [`LogEntry::mark`], which is the label that the page puts on the record.
//!
//! Records are judged by the partition's *reference log*, which is usually the leader's (see [`PartitionLogs`]).

use super::partition::CopyState;
use super::{LogEntry, Logs, PartitionLogs, ReplicaLog};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::accumulated::{Append, PartitionHistory, SendState, TrackedSend};
use crate::presentation::history::status::RecordStatus;

/// One append of a send's record that the reference log has.
struct CopyInLog<'a> {
    send: &'a TrackedSend,
    append: &'a Append,
    /// The index of the record's first send among the history's retained sends. All copies of a record share it.
    record_index: usize,
}

impl<'a> Logs<'a> {
    /// Marks and counts the duplicates. Of all copies of one record, every one but the earliest is a duplicate.
    pub(super) fn mark_duplicates(&mut self) {
        let sends = self.history.sends.retained();
        let may_have_duplicates = sends
            .iter()
            .any(|send| send.appends.len() > 1 || send.original_id != send.id);
        if !may_have_duplicates {
            return;
        }

        let copies = self.copies_in_logs();
        let mut earliest_by_record: Vec<Option<&Append>> = vec![None; sends.len()];
        for copy in &copies {
            let earliest = earliest_by_record[copy.record_index].get_or_insert(copy.append);
            *earliest = copy.append.min(*earliest);
        }

        for CopyInLog { send, append, record_index } in copies {
            if earliest_by_record[record_index].is_some_and(|earliest| earliest < append) {
                self.mark_duplicate(send, append.offset);
            }
        }
    }

    /// The copies in the reference logs, without those in open and aborted transactions.
    fn copies_in_logs(&self) -> Vec<CopyInLog<'a>> {
        let sends = &self.history.sends;
        let mut copies = Vec::new();
        for (index, send) in sends.retained().iter().enumerate() {
            let Some(logs) = self.logs_of(send) else { continue };
            // If a long run has evicted the record's first send, this send takes its place.
            let record_index =
                if send.original_id == send.id { index } else { sends.index_of(send.original_id).unwrap_or(index) };

            for append in send
                .appends
                .iter()
                .filter(|append| logs.copy_state(append) == CopyState::InLog)
            {
                // Duplicates are marked first, so a record can so far be marked only as open or aborted.
                let is_uncommitted = logs.entry_at(append.offset).is_some_and(|entry| entry.mark.is_some());
                if !is_uncommitted {
                    copies.push(CopyInLog { send, append, record_index });
                }
            }
        }
        copies
    }

    fn mark_duplicate(&mut self, send: &TrackedSend, offset: i64) {
        self.duplicate_count += 1;

        let Some(logs) = send.partition.as_ref().and_then(|name| self.partitions.get_mut(name)) else { return };
        if let Ok(index) = logs.entries.binary_search_by_key(&offset, |entry| entry.offset) {
            logs.entries[index].mark = Some(RecordStatus::Duplicate);
        }
    }

    /// Marks the records that are in the log although their send failed, and the reordered ones. For example, if a
    /// client sends A, B and C, and the log has A, C and B, then B is reordered. An existing mark is kept.
    pub(super) fn mark_failed_and_reordered(&mut self) {
        for logs in self.partitions.values_mut() {
            let mut highest_number_by_sender = BTreeMap::new();
            for entry in &mut logs.entries {
                let Some(send) = entry.send.and_then(|id| self.history.sends.get(id)) else { continue };
                let Some(sender) = send.sender else { continue };

                // A client outside the simulation can retry a record as a new send. `observed_id` then has the record's
                // place in the original order, and the failure of an extra attempt is not the record's result.
                let number = send.observed_id.unwrap_or(send.id as u64);
                let has_failed = send.state == SendState::Failed && !send.is_extra_attempt;

                let highest_number = highest_number_by_sender.entry(sender).or_insert(0);
                if has_failed {
                    entry.mark.get_or_insert(RecordStatus::Written);
                } else if number < *highest_number {
                    entry.mark.get_or_insert(RecordStatus::Reordered);
                }
                *highest_number = number.max(*highest_number);
            }
        }
    }
}

impl PartitionLogs {
    /// The entries of one of the replicas. Those that the reference log lacks are marked as lost if they were
    /// acknowledged, and otherwise as diverged.
    pub(crate) fn entries_of(
        &self,
        logs: &Logs<'_>,
        replica: &ReplicaLog,
        partition_history: &PartitionHistory,
    ) -> Vec<LogEntry> {
        if replica.is_prefix_of_leader || replica.node == self.reference_replica().node {
            return self.entries[..self.entries.partition_point(|entry| entry.offset < replica.end)].to_vec();
        }

        let mut entries = replica.entries(partition_history);
        for entry in &mut entries {
            if entry.mark != Some(RecordStatus::Compacted) {
                entry.mark = self.compare_with_reference(entry, logs, partition_history);
            }
        }
        entries
    }

    /// The mark of another replica's entry, which depends on what the reference log has at its offset.
    fn compare_with_reference(
        &self,
        entry: &LogEntry,
        logs: &Logs<'_>,
        partition_history: &PartitionHistory,
    ) -> Option<RecordStatus> {
        let LogEntry { leader_epoch, offset, .. } = *entry;
        if let Some(same_record) = self.entry(leader_epoch, offset)
            && same_record.mark != Some(RecordStatus::Compacted)
        {
            return same_record.mark;
        }

        // The record is not missing if its replica may still be elected, or if the reference log has deleted it.
        if self.is_election_pending || self.reference_replica().contains_or_deleted(leader_epoch, offset) {
            return entry.mark;
        }

        // A missing record is lost if it was acknowledged. Of an evicted send, the history has only the offset.
        let is_lost_send = entry.send.is_some_and(|send_id| logs.is_lost(send_id));
        let is_lost_evicted_send = partition_history
            .offsets_by_epoch
            .get(&leader_epoch)
            .is_some_and(|offsets| offsets.evicted.acknowledged.contains(offset));
        Some(if is_lost_send || is_lost_evicted_send { RecordStatus::Lost } else { RecordStatus::Diverged })
    }
}
