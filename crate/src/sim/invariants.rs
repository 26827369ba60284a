//! Checks a cluster's invariants after every event: each epoch has one leader, logs agree below the high watermark, and
//! the leader has every acknowledged record.
//!
//! The checker consumes events in order and reports each violation with the event that caused it. It uses only
//! [`Note`]s and replies to programs, never a node's internal state, so it can also check a recorded trace.
//!
//! From the notes, it builds a model of each replica's log. To bound its memory in a long run, it can "merge" that
//! model: consecutive batches of one leader epoch become one entry (see [`Invariants::merge`]).

use std::ops::Range;

use super::fault::Fault;
use super::process::ProcessId;
use super::trace::{Event, EventKind};
use crate::node::{AdminCommand, Command, EffectKind, EventId, Input, Note, Reply, TopicPartition};
use crate::ordered::{BTreeMap, BTreeSet};

/// When acknowledged offsets are merged into ranges, only this many of the latest ranges are tried for an extension.
const RECENT_RANGES: usize = 4;

/// A violation of an invariant.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct InvariantViolation {
    /// The event that caused the violation.
    pub event: EventId,
    pub partition: TopicPartition,
    pub how: Violation,
}

#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub enum Violation {
    /// A second node became leader in the same epoch.
    TwoLeaders { leader_epoch: i32, first: ProcessId, second: ProcessId },
    /// Below its high watermark, this node has a different batch than the replica that committed the offset first.
    LogsDiffer { offset: i64, node: ProcessId },
    /// The new leader lacks `records` acknowledged records. `offset` is the first of them, and `acknowledged` is the
    /// event that acknowledged it.
    AcknowledgedLost { offset: i64, records: u32, leader: ProcessId, acknowledged: EventId },
}

/// The identity of a batch. Offsets and epoch suffice, because only one leader assigns offsets in an epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Batch {
    base_offset: i64,
    last_offset: i64,
    leader_epoch: i32,
}

/// A model of one node's log of a partition.
#[derive(Debug, Clone, Default)]
struct Replica {
    /// Sorted by offset.
    batches: Vec<Batch>,
    log_start: i64,
    /// Batches below this offset have been compared with the committed log.
    compared: i64,
    /// Below this offset, consecutive batches of one epoch are merged.
    merged_end: i64,
}

impl Replica {
    fn truncate(&mut self, log_end: i64) {
        let kept = self.batches.partition_point(|batch| batch.last_offset < log_end);
        // The truncation point can fall inside a merged batch, whose first part is then kept.
        let mut first_part = None;
        if let Some(batch) = self.batches.get(kept) {
            let is_merged = batch.base_offset < self.merged_end;
            if is_merged && batch.base_offset < log_end {
                first_part = Some(Batch { last_offset: log_end - 1, ..*batch });
            }
        }

        self.batches.truncate(kept);
        self.batches.extend(first_part);
        self.merged_end = self.merged_end.min(log_end);
        self.compared = self.compared.min(log_end);
    }

    /// Whether the log has the record at `offset` from `leader_epoch`, or has removed it by deletion or compaction.
    fn has(&self, offset: i64, leader_epoch: i32, compacted_to: i64) -> bool {
        if offset < self.log_start {
            return true;
        }

        if let Some(batch) = self.at(offset) {
            return batch.leader_epoch == leader_epoch;
        }

        // Below `compacted_to`, a gap is a batch that the leader had removed before this replica fetched it.
        let is_in_gap = self.batches.last().is_some_and(|last| last.base_offset > offset);
        is_in_gap && offset < compacted_to
    }

    fn at(&self, offset: i64) -> Option<&Batch> {
        batch_at(&self.batches, offset)
    }

    /// Merges consecutive batches of one epoch, as far as they have been compared with the committed log.
    fn merge(&mut self) {
        let compared = self
            .batches
            .partition_point(|batch| batch.last_offset < self.compared);
        let later = self.batches.split_off(compared);
        self.batches.dedup_by(|next, batch| batch.absorb(next));
        self.merged_end = self.batches.last().map_or(0, |batch| batch.last_offset + 1);
        self.batches.extend(later);
    }
}

impl Batch {
    /// Extends this batch to cover `next` if both have the same epoch. Returns whether they do.
    fn absorb(&mut self, next: &Batch) -> bool {
        let is_same = self.leader_epoch == next.leader_epoch;
        if is_same {
            self.last_offset = self.last_offset.max(next.last_offset);
        }
        is_same
    }
}

fn batch_at(batches: &[Batch], offset: i64) -> Option<&Batch> {
    let at = batches.partition_point(|batch| batch.last_offset < offset);
    batches.get(at).filter(|batch| batch.base_offset <= offset)
}

/// An acknowledgement that a producer received.
#[derive(Debug, Clone, Copy)]
struct Acknowledged {
    leader_epoch: i32,
    event: EventId,
    is_lost: bool,
}

#[derive(Debug, Clone, Default)]
struct Partition {
    /// The leader of each leader epoch.
    leaders: BTreeMap<i32, ProcessId>,
    replicas: BTreeMap<ProcessId, Replica>,
    /// The batches that were below the high watermark of any replica, by base offset.
    committed: BTreeMap<i64, Batch>,
    /// The acknowledgements by offset. If an offset was acknowledged twice, the later one is kept.
    acknowledged: BTreeMap<i64, Acknowledged>,
    /// The end of the furthest cleaning pass on any replica.
    compacted_to: i64,
    /// The entries that [`Invariants::merge`] moved out of `committed`: one batch per epoch.
    committed_earlier: Vec<Batch>,
    /// The entries that were moved out of `acknowledged`, except lost ones, as ranges of offsets of one epoch. Each
    /// range has the acknowledgement of its first offset.
    acknowledged_earlier: Vec<(Range<i64>, Acknowledged)>,
}

impl Partition {
    /// Merges the replicas' logs, and moves `committed` and `acknowledged` into their compact `_earlier` forms.
    fn merge(&mut self) {
        self.replicas.values_mut().for_each(Replica::merge);
        for batch in std::mem::take(&mut self.committed).into_values() {
            match self.committed_earlier.last_mut() {
                // An earlier merge already covers this batch.
                Some(last) if batch.base_offset <= last.last_offset => {}
                Some(last) if last.leader_epoch == batch.leader_epoch => {
                    last.absorb(&batch);
                }
                _ => self.committed_earlier.push(batch),
            }
        }

        for (offset, ack) in std::mem::take(&mut self.acknowledged) {
            if ack.is_lost {
                continue;
            }

            // With several producers, acknowledgements are not quite in offset order.
            let mut recent = self.acknowledged_earlier.iter_mut().rev().take(RECENT_RANGES);
            match recent.find(|(range, first)| range.end == offset && first.leader_epoch == ack.leader_epoch) {
                Some((range, _)) => range.end += 1,
                None => self.acknowledged_earlier.push((offset..offset + 1, ack)),
            }
        }
    }
}

/// Tells which broker has sent the response that a producer reports as an acknowledgement. The producer's event names
/// only the event that caused it, so this remembers the process of each event that may be such a cause.
#[derive(Debug, Clone, Default)]
struct Responders {
    /// The process of each event from `first_ordinal` on. `None` for an event that was not recorded.
    processes: Vec<Option<ProcessId>>,
    first_ordinal: u64,
}

impl Responders {
    fn record(&mut self, event: EventId, process: ProcessId) {
        let index = (event.ordinal - self.first_ordinal) as usize;
        if self.processes.len() <= index {
            self.processes.resize(index + 1, None);
        }
        self.processes[index] = Some(process);
    }

    fn process_of(&self, event: EventId) -> Option<ProcessId> {
        let index = event.ordinal.checked_sub(self.first_ordinal)? as usize;
        self.processes.get(index).copied().flatten()
    }

    fn forget_before(&mut self, ordinal: u64) {
        let count = ordinal.saturating_sub(self.first_ordinal);
        self.processes.drain(..self.processes.len().min(count as usize));
        self.first_ordinal += count;
    }
}

/// The invariant checker. It must observe a run from the first event.
#[derive(Debug, Clone, Default)]
pub struct Invariants {
    partitions: BTreeMap<TopicPartition, Partition>,
    responders: Responders,
    violations: Vec<InvariantViolation>,
    deleted_topics: BTreeSet<String>,
    /// The brokers that have reported the creation of each topic.
    created_topics: BTreeSet<(String, ProcessId)>,
}

impl Invariants {
    /// The violations so far, in chronological order.
    pub fn broken(&self) -> &[InvariantViolation] {
        &self.violations
    }

    /// Removes and returns the violations found since the last call.
    pub fn take_violations(&mut self) -> Vec<InvariantViolation> {
        std::mem::take(&mut self.violations)
    }

    /// Whether the node's log has the record written at `offset` in `leader_epoch`, or has removed it through deletion
    /// or compaction.
    pub fn has(&self, node: ProcessId, partition: &TopicPartition, offset: i64, leader_epoch: i32) -> bool {
        let Some(Partition { replicas, compacted_to, .. }) = self.partitions.get(partition) else { return false };
        replicas
            .get(&node)
            .is_some_and(|replica| replica.has(offset, leader_epoch, *compacted_to))
    }

    /// Whether the partition is checked, which ends once a client has requested the deletion of its topic.
    ///
    /// Notes identify topics by name, so a topic that is created again cannot be distinguished from the deleted one,
    /// and is not checked either.
    pub(crate) fn covers(&self, partition: &TopicPartition) -> bool {
        !self.deleted_topics.contains(&partition.topic)
    }

    /// The node that has led the partition in the highest epoch so far.
    pub fn latest_leader(&self, partition: &TopicPartition) -> Option<ProcessId> {
        self.partitions
            .get(partition)?
            .leaders
            .last_key_value()
            .map(|(_, leader)| *leader)
    }

    /// The last offset and the leader epoch of the last batch that was below any replica's high watermark.
    pub fn last_committed(&self, partition: &TopicPartition) -> Option<(i64, i32)> {
        if !self.covers(partition) {
            return None;
        }

        let (_, last) = self.partitions.get(partition)?.committed.last_key_value()?;
        Some((last.last_offset, last.leader_epoch))
    }

    /// Bounds the checker's memory: reduces the log models to one entry per leader epoch, and forgets the responders
    /// of events before the ordinal `recent`. Afterwards logs are compared by epoch rather than by batch, and
    /// [`Invariants::last_committed`] is reset.
    pub(crate) fn merge(&mut self, recent: u64) {
        self.partitions.values_mut().for_each(Partition::merge);
        self.responders.forget_before(recent);
    }

    /// Checks the next event.
    pub fn observe(&mut self, event: &Event) {
        if let EventKind::Handled { input: Input::Command(_, command), .. } = &event.what
            && let Command::Admin(AdminCommand::DeleteTopics { topics }) = command
        {
            self.deleted_topics.extend(topics.iter().cloned());
        }

        let (process, effects) = match &event.what {
            EventKind::Handled { process, effects, .. } => (process, effects),
            // The restarted node has no log to load, so no note would reset these replicas.
            EventKind::Fault(Fault::LoseDisk(process)) => {
                for partition in self.partitions.values_mut() {
                    if let Some(replica) = partition.replicas.get_mut(process) {
                        *replica = Replica::default();
                    }
                }
                return;
            }
            _ => return,
        };

        for effect in effects {
            match &effect.kind {
                // Any send may be a Produce response.
                EffectKind::Send { .. } => self.responders.record(event.id, *process),
                EffectKind::Note(note) => {
                    let has_updated_model = self.apply_note(event.id, *process, note);
                    // A trace without sends, as in this file's tests, has the broker's note as the cause of an
                    // acknowledgement.
                    if has_updated_model {
                        self.responders.record(event.id, *process);
                    }
                }
                EffectKind::Reply(_, Reply::Acked(metadata)) if metadata.offset >= 0 => {
                    let responder = event.cause.and_then(|cause| self.responders.process_of(cause.event));
                    self.acknowledge(event.id, &metadata.partition, metadata.offset, responder);
                }
                _ => {}
            }
        }
    }

    /// Applies a note to the model. Returns `false` if the note says nothing about a log, a leader or a deleted topic.
    fn apply_note(&mut self, event: EventId, node: ProcessId, note: &Note) -> bool {
        match note {
            Note::Appended { partition, base_offset, last_offset, leader_epoch, .. } => {
                let batch = Batch { base_offset: *base_offset, last_offset: *last_offset, leader_epoch: *leader_epoch };
                self.replica(partition, node).batches.push(batch);
            }
            Note::TopicCreated { topic, .. } => {
                let is_first_creation = self.created_topics.insert((topic.clone(), node));
                if is_first_creation {
                    return false;
                }
                // A second creation means that the topic was deleted by a console tool, without an admin command.
                self.deleted_topics.insert(topic.clone());
            }
            // A follower whose log ends before the leader's log start offset restarts its log at that offset.
            Note::Truncated { partition, from, log_end } if log_end > from => {
                self.replica(partition, node).log_start = *log_end;
            }
            Note::Truncated { partition, log_end, .. } => self.replica(partition, node).truncate(*log_end),
            Note::CleaningStarted { partition, end_offset, .. } => {
                let partition = self.partition(partition);
                partition.compacted_to = partition.compacted_to.max(*end_offset);
            }
            Note::LogCreated { partition } => *self.replica(partition, node) = Replica::default(),
            Note::LogStart { partition, offset } => self.replica(partition, node).log_start = *offset,
            Note::LogLoaded { partition, log_start, log_end, .. } => {
                let replica = self.replica(partition, node);
                replica.log_start = *log_start;
                replica.truncate(*log_end);
            }
            Note::HighWatermark { partition, offset } => self.check_committed(event, node, partition, *offset),
            Note::BecameLeader { partition, leader_epoch, .. } => {
                self.check_leader(event, node, partition, *leader_epoch)
            }
            _ => return false,
        }
        true
    }

    fn partition(&mut self, partition: &TopicPartition) -> &mut Partition {
        self.partitions.entry(partition.clone()).or_default()
    }

    fn replica(&mut self, partition: &TopicPartition, node: ProcessId) -> &mut Replica {
        self.partition(partition).replicas.entry(node).or_default()
    }

    /// Checks that each batch below the high watermark equals the batch first committed at its offset.
    fn check_committed(&mut self, event: EventId, node: ProcessId, partition: &TopicPartition, high_watermark: i64) {
        let Partition { replicas, committed, committed_earlier, .. } = self.partition(partition);
        // A follower need not truncate diverging batches that are below the leader's log start: it deletes them.
        let deleted_to = replicas.values().map(|replica| replica.log_start).max().unwrap_or(0);
        let Some(replica) = replicas.get_mut(&node) else { return };

        let from = replica
            .batches
            .partition_point(|batch| batch.base_offset < replica.compared.max(deleted_to));
        let newly_committed = replica
            .batches
            .iter()
            .skip(from)
            .take_while(|batch| batch.last_offset < high_watermark);
        let mut differs = None;
        for batch in newly_committed {
            let first_committed = committed.get(&batch.base_offset).copied();
            let agrees = match first_committed {
                Some(first_committed) => first_committed == *batch,
                // Batches that have been merged can be compared only by their epoch.
                None => batch_at(committed_earlier, batch.base_offset)
                    .is_none_or(|merged| merged.leader_epoch == batch.leader_epoch),
            };

            if !agrees {
                differs.get_or_insert(batch.base_offset);
            } else if first_committed.is_none() {
                committed.insert(batch.base_offset, *batch);
            }
        }

        replica.compared = replica.compared.max(high_watermark);
        if let Some(offset) = differs {
            self.report_violation(event, partition, Violation::LogsDiffer { offset, node });
        }
    }

    /// Records an acknowledged offset, with the leader epoch in which its record was written.
    fn acknowledge(&mut self, event: EventId, partition: &TopicPartition, offset: i64, responder: Option<ProcessId>) {
        let Partition { replicas, acknowledged, .. } = self.partition(partition);
        let epoch_in = |replica: &Replica| replica.at(offset).map(|batch| batch.leader_epoch);
        let responder_epoch = responder.and_then(|node| replicas.get(&node)).and_then(epoch_in);
        // If the responder no longer has the offset, use the replicas that copied it.
        let leader_epoch = responder_epoch.or_else(|| replicas.values().filter_map(epoch_in).max());
        if let Some(leader_epoch) = leader_epoch {
            acknowledged.insert(offset, Acknowledged { leader_epoch, event, is_lost: false });
        }
    }

    /// Checks that a new leader is the only one of its epoch, and has every acknowledged record.
    fn check_leader(&mut self, event: EventId, node: ProcessId, partition: &TopicPartition, leader_epoch: i32) {
        let Partition { leaders, replicas, acknowledged, acknowledged_earlier, compacted_to, .. } =
            self.partition(partition);
        let first = *leaders.entry(leader_epoch).or_insert(node);
        let replica = replicas.entry(node).or_default();

        // The first lost offset, and the event that acknowledged it.
        let mut lost: Option<(i64, EventId)> = None;
        let mut records = 0;
        for (range, ack) in acknowledged_earlier
            .iter_mut()
            .filter(|(_, ack)| ack.leader_epoch <= leader_epoch)
        {
            // Truncation removes a suffix, so it is enough to find the last offset that remains.
            let kept = range
                .clone()
                .rfind(|offset| replica.has(*offset, ack.leader_epoch, *compacted_to));
            let end = kept.map_or(range.start, |last| last + 1);
            if end < range.end {
                lost.get_or_insert((end, ack.event));
                records += (range.end - end) as u32;
                range.end = end;
            }
        }

        for (offset, ack) in acknowledged.iter_mut() {
            // A node that learns late of its leadership in an old epoch need not have records of later epochs.
            let is_required = ack.leader_epoch <= leader_epoch;
            if is_required && !replica.has(*offset, ack.leader_epoch, *compacted_to) && !ack.is_lost {
                ack.is_lost = true;
                lost.get_or_insert((*offset, ack.event));
                records += 1;
            }
        }

        if first != node {
            self.report_violation(event, partition, Violation::TwoLeaders { leader_epoch, first, second: node });
        }
        if let Some((offset, acknowledged)) = lost {
            self.report_violation(
                event,
                partition,
                Violation::AcknowledgedLost { offset, records, leader: node, acknowledged },
            );
        }
    }

    fn report_violation(&mut self, event: EventId, partition: &TopicPartition, violation: Violation) {
        if self.covers(partition) {
            self.violations
                .push(InvariantViolation { event, partition: partition.clone(), how: violation });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{Causes, Effect, Instant, RecordMetadata};
    use crate::sim::Cause;

    fn partition() -> TopicPartition {
        TopicPartition { topic: "orders".into(), partition: 0 }
    }

    /// Checks a trace with one event per (process, effect) pair. Each event is caused by the previous one.
    fn violations(steps: Vec<(u32, EffectKind)>) -> Vec<Violation> {
        let mut invariants = Invariants::default();
        for (ordinal, (process, kind)) in (0..).zip(steps) {
            let id = EventId { branch: 0, ordinal };
            let before = EventId { branch: 0, ordinal: ordinal.saturating_sub(1) };
            let effects = vec![Effect { because: Causes::from(id), kind }];
            let what = EventKind::Handled { process: ProcessId(process), input: Input::Tick, effects };
            let cause = Some(Cause { event: before, effect: None });
            invariants.observe(&Event { id, at: Instant(ordinal), cause, earlier: Vec::new(), what });
        }
        invariants.broken().iter().map(|broken| broken.how.clone()).collect()
    }

    fn appended(offset: i64, leader_epoch: i32) -> EffectKind {
        let base_offset = offset;
        let last_offset = offset;
        EffectKind::Note(Note::Appended { partition: partition(), base_offset, last_offset, leader_epoch, size: 70 })
    }

    fn leads(leader_epoch: i32) -> EffectKind {
        let in_sync_replicas = Vec::new();
        EffectKind::Note(Note::BecameLeader { partition: partition(), leader_epoch, in_sync_replicas })
    }

    fn high_watermark(offset: i64) -> EffectKind {
        EffectKind::Note(Note::HighWatermark { partition: partition(), offset })
    }

    fn acknowledged(offset: i64) -> EffectKind {
        let metadata = RecordMetadata { partition: partition(), offset, timestamp: 0 };
        EffectKind::Reply(crate::node::CallId(1), Reply::Acked(metadata))
    }

    #[test]
    fn lost_acknowledged_record_is_reported_once() {
        let broken =
            violations(vec![(1, leads(0)), (1, appended(0, 0)), (9, acknowledged(0)), (2, leads(1)), (3, leads(2))]);
        let acknowledged = EventId { branch: 0, ordinal: 2 };
        let lost = Violation::AcknowledgedLost { offset: 0, records: 1, leader: ProcessId(2), acknowledged };
        assert_eq!(broken, [lost]);
    }

    #[test]
    fn stale_leader_need_not_have_records_of_later_epochs() {
        assert_eq!(violations(vec![(2, leads(2)), (2, appended(0, 2)), (9, acknowledged(0)), (1, leads(1))]), []);
    }

    #[test]
    fn unacknowledged_records_may_be_lost() {
        assert_eq!(violations(vec![(1, leads(0)), (1, appended(0, 0)), (2, leads(1)), (2, appended(0, 1))]), []);
    }

    #[test]
    fn logs_may_differ_above_the_high_watermark_and_not_below() {
        let both = vec![(1, appended(0, 0)), (2, appended(0, 1)), (1, high_watermark(1))];
        assert_eq!(violations(both.clone()), []);
        let below = both.into_iter().chain([(2, high_watermark(1))]).collect();
        assert_eq!(violations(below), [Violation::LogsDiffer { offset: 0, node: ProcessId(2) }]);
    }

    #[test]
    fn an_epoch_has_one_leader() {
        let second = Violation::TwoLeaders { leader_epoch: 3, first: ProcessId(1), second: ProcessId(2) };
        assert_eq!(violations(vec![(1, leads(3)), (1, leads(3)), (2, leads(3))]), [second]);
    }
}
