//! What the invariant checker knows of one partition: each replica's log, and which records are committed and
//! acknowledged. *Committed* means below the high watermark of some replica.
//!
//! The model has no record contents. An offset and a leader epoch identify a record, because only one leader assigns
//! offsets in an epoch.
//!
//! To bound its memory in a long run, the model can be *merged*: consecutive batches of one epoch become one entry.
//! For example, the batches `0..=4` and `5..=9` of epoch 1 become `0..=9`. Merged batches can then be compared only by
//! their epoch. So the committed batches and the acknowledgements each have two lists: a merged one, and an exact one
//! for the time since the last merge.

use std::ops::Range;

use super::process::ProcessId;
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::EventId;

/// When acknowledged offsets are merged into ranges, only this many of the latest ranges are tried for an extension.
const RECENT_RANGES: usize = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Batch {
    pub base_offset: i64,
    pub last_offset: i64,
    pub leader_epoch: i32,
}

impl Batch {
    /// Extends this batch to cover `next` if both have the same epoch. Returns whether they do.
    fn absorb(&mut self, next: &Batch) -> bool {
        let has_same_epoch = self.leader_epoch == next.leader_epoch;
        if has_same_epoch {
            self.last_offset = self.last_offset.max(next.last_offset);
        }
        has_same_epoch
    }
}

/// The batch that has this offset. `batches` must be sorted by offset.
fn batch_at(batches: &[Batch], offset: i64) -> Option<&Batch> {
    let index = batches.partition_point(|batch| batch.last_offset < offset);
    batches.get(index).filter(|batch| batch.base_offset <= offset)
}

/// Whether `batch` has the epoch of the `merged` batch at its offset, if there is one.
fn agrees_by_epoch(merged: &[Batch], batch: &Batch) -> bool {
    batch_at(merged, batch.base_offset).is_none_or(|merged| merged.leader_epoch == batch.leader_epoch)
}

/// One node's log of the partition.
#[derive(Debug, Clone, Default)]
pub(super) struct ReplicaLog {
    /// The batches, sorted by offset.
    pub batches: Vec<Batch>,
    pub log_start: i64,
    /// The batches below this offset have been compared with the committed ones.
    compared_end: i64,
    /// The batches below this offset are merged.
    merged_end: i64,
}

impl ReplicaLog {
    pub(crate) fn truncate(&mut self, log_end: i64) {
        let kept_count = self.batches.partition_point(|batch| batch.last_offset < log_end);
        // The truncation point can fall inside a merged batch, whose first part is then kept.
        let mut first_part = None;
        if let Some(batch) = self.batches.get(kept_count) {
            let is_merged = batch.base_offset < self.merged_end;
            if is_merged && batch.base_offset < log_end {
                first_part = Some(Batch { last_offset: log_end - 1, ..*batch });
            }
        }

        self.batches.truncate(kept_count);
        self.batches.extend(first_part);
        self.merged_end = self.merged_end.min(log_end);
        self.compared_end = self.compared_end.min(log_end);
    }

    /// Whether the log has the record at `offset` from `leader_epoch`, or has removed it by deletion or compaction.
    /// Compaction may have removed any record below `compacted_to`.
    fn has(&self, offset: i64, leader_epoch: i32, compacted_to: i64) -> bool {
        if offset < self.log_start {
            return true;
        }

        if let Some(epoch) = self.epoch_at(offset) {
            return epoch == leader_epoch;
        }

        // Below `compacted_to`, a gap is a batch that the leader had removed before this replica fetched it.
        let is_in_gap = self.batches.last().is_some_and(|last| last.base_offset > offset);
        is_in_gap && offset < compacted_to
    }

    fn epoch_at(&self, offset: i64) -> Option<i32> {
        batch_at(&self.batches, offset).map(|batch| batch.leader_epoch)
    }

    /// Merges the batches that have been compared with the committed ones.
    fn merge(&mut self) {
        let compared_count = self
            .batches
            .partition_point(|batch| batch.last_offset < self.compared_end);
        let uncompared = self.batches.split_off(compared_count);
        self.batches.dedup_by(|next, batch| batch.absorb(next));
        self.merged_end = self.batches.last().map_or(0, |batch| batch.last_offset + 1);
        self.batches.extend(uncompared);
    }
}

/// An acknowledgement that a producer has received.
#[derive(Debug, Clone, Copy)]
struct Acknowledgement {
    /// The epoch in which the record was written.
    leader_epoch: i32,
    event: EventId,
    /// Whether a leader without the record has been found. Each loss is reported only once.
    is_lost: bool,
}

/// Acknowledged records that a new leader lacks.
pub(super) struct LostRecords {
    pub first_offset: i64,
    /// The event that acknowledged the first of them.
    pub acknowledged_in: EventId,
    pub count: u32,
}

#[derive(Debug, Clone, Default)]
pub(super) struct PartitionModel {
    /// The leader of each leader epoch.
    pub leaders: BTreeMap<i32, ProcessId>,
    pub replicas: BTreeMap<ProcessId, ReplicaLog>,
    /// The end of the furthest cleaning pass on any replica.
    pub compacted_to: i64,
    /// The committed batches by base offset, each as the replica had it that committed it first.
    committed: BTreeMap<i64, Batch>,
    /// The batches that were committed before the last merge, one for each epoch.
    merged_committed: Vec<Batch>,
    /// The acknowledgements by offset. If an offset was acknowledged twice, the later one is kept.
    acknowledged: BTreeMap<i64, Acknowledgement>,
    /// The offsets that were acknowledged before the last merge, except lost ones. Each range is of one epoch, and has
    /// the acknowledgement of its first offset.
    merged_acknowledged: Vec<(Range<i64>, Acknowledgement)>,
}

impl PartitionModel {
    /// Whether the node's log has the record at `offset` from `leader_epoch`, or has deleted or compacted it.
    pub(crate) fn has(&self, node: ProcessId, offset: i64, leader_epoch: i32) -> bool {
        self.replicas
            .get(&node)
            .is_some_and(|replica| replica.has(offset, leader_epoch, self.compacted_to))
    }

    /// The highest batch that was committed since the last merge.
    pub(crate) fn last_committed(&self) -> Option<&Batch> {
        self.committed.last_key_value().map(|(_, batch)| batch)
    }

    /// Handles a node's new high watermark. Each batch that it has passed is compared with the one that was committed
    /// first at its offset. Returns the first offset at which they differ.
    pub(crate) fn commit(&mut self, node: ProcessId, high_watermark: i64) -> Option<i64> {
        // A follower need not truncate diverging batches that are below the leader's log start: it deletes them. So
        // nothing below any replica's log start is compared.
        let log_starts = self.replicas.values().map(|replica| replica.log_start);
        let deleted_to = log_starts.max().unwrap_or(0);
        let replica = self.replicas.get_mut(&node)?;

        let compare_from = replica.compared_end.max(deleted_to);
        let skipped_count = replica
            .batches
            .partition_point(|batch| batch.base_offset < compare_from);
        let newly_committed = replica.batches[skipped_count..]
            .iter()
            .take_while(|batch| batch.last_offset < high_watermark);

        let mut first_difference = None;
        for batch in newly_committed {
            let agrees = match self.committed.get(&batch.base_offset) {
                Some(first_committed) => first_committed == batch,
                None => agrees_by_epoch(&self.merged_committed, batch),
            };

            if agrees {
                self.committed.entry(batch.base_offset).or_insert(*batch);
            } else {
                first_difference.get_or_insert(batch.base_offset);
            }
        }

        replica.compared_end = replica.compared_end.max(high_watermark);
        first_difference
    }

    /// Records an acknowledged offset. The record's epoch is looked up in the log of the broker that has responded.
    pub(crate) fn acknowledge(&mut self, offset: i64, responder: Option<ProcessId>, event: EventId) {
        let epoch_in = |replica: &ReplicaLog| replica.epoch_at(offset);
        let responder_epoch = responder.and_then(|node| self.replicas.get(&node)).and_then(epoch_in);
        // If the responder no longer has the offset, use the replicas that copied it.
        let leader_epoch = responder_epoch.or_else(|| self.replicas.values().filter_map(epoch_in).max());
        if let Some(leader_epoch) = leader_epoch {
            self.acknowledged
                .insert(offset, Acknowledgement { leader_epoch, event, is_lost: false });
        }
    }

    /// Finds the acknowledged records that a new leader lacks. A later call does not return them again.
    pub(crate) fn take_lost(&mut self, leader: ProcessId, leader_epoch: i32) -> Option<LostRecords> {
        let log = &*self.replicas.entry(leader).or_default();
        let compacted_to = self.compacted_to;
        let is_in_log = |offset: i64, ack: &Acknowledgement| log.has(offset, ack.leader_epoch, compacted_to);
        // A node that learns late of its leadership in an old epoch need not have records of later epochs.
        let is_required = |ack: &Acknowledgement| ack.leader_epoch <= leader_epoch;

        // The first loss that is found gives the offset and the event. Later ones only add to the count.
        let mut lost = None;
        let mut add_lost = |offsets: Range<i64>, ack: &Acknowledgement| {
            let first_loss = LostRecords { first_offset: offsets.start, acknowledged_in: ack.event, count: 0 };
            lost.get_or_insert(first_loss).count += (offsets.end - offsets.start) as u32;
        };

        for (range, ack) in &mut self.merged_acknowledged {
            if !is_required(ack) {
                continue;
            }

            // Truncation removes a suffix, so it is enough to find the last offset that remains.
            let last_kept = range.clone().rfind(|offset| is_in_log(*offset, ack));
            let kept_end = last_kept.map_or(range.start, |last| last + 1);
            if kept_end < range.end {
                add_lost(kept_end..range.end, ack);
                // Unlike a single acknowledgement, a range is not marked as lost. It drops the lost offsets instead.
                range.end = kept_end;
            }
        }

        for (offset, ack) in self.acknowledged.iter_mut() {
            if is_required(ack) && !is_in_log(*offset, ack) && !ack.is_lost {
                ack.is_lost = true;
                add_lost(*offset..*offset + 1, ack);
            }
        }
        lost
    }

    pub(crate) fn merge(&mut self) {
        self.replicas.values_mut().for_each(ReplicaLog::merge);
        self.merge_committed();
        self.merge_acknowledged();
    }

    fn merge_committed(&mut self) {
        for batch in std::mem::take(&mut self.committed).into_values() {
            match self.merged_committed.last_mut() {
                // An earlier merge already covers this batch.
                Some(last) if batch.base_offset <= last.last_offset => {}
                Some(last) if last.leader_epoch == batch.leader_epoch => {
                    last.absorb(&batch);
                }
                _ => self.merged_committed.push(batch),
            }
        }
    }

    fn merge_acknowledged(&mut self) {
        for (offset, ack) in std::mem::take(&mut self.acknowledged) {
            if ack.is_lost {
                continue;
            }

            // With several producers, acknowledgements are not quite in offset order.
            let mut recent = self.merged_acknowledged.iter_mut().rev().take(RECENT_RANGES);
            match recent.find(|(range, first)| range.end == offset && first.leader_epoch == ack.leader_epoch) {
                Some((range, _)) => range.end += 1,
                None => self.merged_acknowledged.push((offset..offset + 1, ack)),
            }
        }
    }
}
