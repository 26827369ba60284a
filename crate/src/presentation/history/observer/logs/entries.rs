//! Lists a replica's log offset by offset: which send wrote each record, whether its transaction is open or aborted,
//! and which offsets compaction has removed.

use bytes::Bytes;

use super::{ReplicaLog, decode, visit_records};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::PartitionHistory;
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::{Batch, EndTransactionMarker, Record};

/// One offset of a replica's log.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LogEntry {
    pub offset: i64,
    /// The epoch of the leader that wrote the record, or −1 for a compacted offset that the replica never had.
    pub leader_epoch: i32,
    /// The id of the producer's `send` call that made the record. A transaction marker and a compacted offset have
    /// none, and neither has a record whose send the history does not have.
    pub send: Option<usize>,
    /// The label that the page puts on the offset. An ordinary committed record has none.
    pub mark: Option<RecordStatus>,
}

impl ReplicaLog {
    /// An entry for each offset that was read, with the statuses that come from transactions and compaction.
    pub(crate) fn entries(&self, partition_history: &PartitionHistory) -> Vec<LogEntry> {
        let compacted = |offset| LogEntry {
            offset,
            leader_epoch: self.replica_history.epoch_at(offset).unwrap_or(-1),
            send: None,
            mark: Some(RecordStatus::Compacted),
        };

        // Compaction removes whole batches, which leaves gaps between the others, and single records within a batch.
        let mut entries = Vec::new();
        let mut next_offset = self.read_from;
        for (batch, mark) in self.batches.iter().zip(transaction_statuses(&self.batches)) {
            let first_offset = batch.base_offset().max(self.read_from);
            entries.extend((next_offset..first_offset).map(compacted));
            next_offset = batch.next_offset();

            let leader_epoch = batch.partition_leader_epoch();
            let remaining = remaining_offsets(batch);
            for offset in first_offset..next_offset {
                let is_removed = remaining
                    .as_ref()
                    .is_some_and(|remaining| remaining.binary_search(&offset).is_err());
                if is_removed {
                    entries.push(compacted(offset));
                    continue;
                }

                let send =
                    if batch.is_control_batch() { None } else { partition_history.send_at(leader_epoch, offset) };
                entries.push(LogEntry { offset, leader_epoch, send, mark });
            }
        }

        entries.extend((next_offset..self.end).map(compacted));
        entries
    }

    /// Visits the records that a `read_committed` consumer gets from the running leader `node`. Returns `None` if that
    /// node is not simulated.
    pub(crate) fn visit_committed_records(
        lab: &Lab,
        partition: &TopicPartition,
        node: i32,
        visit: &mut dyn FnMut(Record<'_>),
    ) -> Option<()> {
        // The results of transactions are in the log itself, so no history is needed.
        let no_history = PartitionHistory::default();
        let log = ReplicaLog::read(lab, &no_history, partition, node, 0)?;
        let entries = log.entries(&no_history);
        let stable_offsets = log.start..log.last_stable_offset();

        // Below the last stable offset, a record has a status only if its transaction was aborted.
        let is_aborted = |offset: i64| {
            let entry = entries.get((offset - log.read_from) as usize);
            entry.is_some_and(|entry| entry.mark.is_some())
        };

        for batch in &log.batches {
            visit_records(batch, &mut |record| {
                if stable_offsets.contains(&record.offset) && !is_aborted(record.offset) {
                    visit(record);
                }
            });
        }
        Some(())
    }
}

/// The status that each batch gets from its transaction. A committed or non-transactional batch gets none.
fn transaction_statuses(batches: &[Batch<Bytes>]) -> Vec<Option<RecordStatus>> {
    let mut statuses = vec![None; batches.len()];
    // The batches are visited backwards, so that a transaction's marker is seen before its records.
    let mut is_committed_by_producer = BTreeMap::new();
    for (batch, status) in batches.iter().zip(&mut statuses).rev() {
        if batch.is_control_batch() {
            let is_committed = EndTransactionMarker::of(batch).is_some_and(|marker| marker.committed);
            is_committed_by_producer.insert(batch.producer_id(), is_committed);
            *status = Some(if is_committed { RecordStatus::CommitMarker } else { RecordStatus::AbortMarker });
        } else if batch.is_transactional() {
            *status = match is_committed_by_producer.get(&batch.producer_id()) {
                Some(true) => None,
                Some(false) => Some(RecordStatus::Aborted),
                None => Some(RecordStatus::Open),
            };
        }
    }
    statuses
}

/// The offsets of a batch's records, if compaction has removed any.
fn remaining_offsets(batch: &Batch<Bytes>) -> Option<Vec<i64>> {
    // A complete batch has `last_offset_delta + 1` records.
    let is_compacted = batch.record_count() <= batch.last_offset_delta();
    if !is_compacted {
        return None;
    }
    Some(decode(batch).into_iter().map(|record| record.offset).collect())
}
