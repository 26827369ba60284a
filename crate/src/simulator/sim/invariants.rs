//! Checks a cluster's invariants after every event: each epoch has one leader, logs agree below the high watermark, and
//! the leader has every acknowledged record.
//!
//! The checker consumes events in order and reports each violation with the event that caused it. It uses only
//! [`Note`]s and replies to programs, never a node's internal state, so it can also check a recorded trace.
//!
//! From the notes, it builds a [`PartitionModel`] of each partition, with the log of each replica. The checks run at
//! two kinds of note: logs are compared when a high watermark moves, and a leader is checked when it is elected.

use super::fault::Fault;
use super::partition_model::{Batch, LostRecords, PartitionModel, ReplicaLog};
use super::process::ProcessId;
use super::trace::{Event, EventKind};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{AdminCommand, Command, Effect, EffectKind, EventId, Input, Note, Reply, TopicPartition};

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

/// Tells which broker has sent the response that a producer reports as an acknowledgement. The producer's event names
/// only the event that caused it, so this remembers the process of each event that may be such a cause.
#[derive(Debug, Clone, Default)]
struct Responders {
    /// The process of each event, from the one with `first_ordinal` on. `None` for an event that cannot be a response.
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
pub(crate) struct Invariants {
    partitions: BTreeMap<TopicPartition, PartitionModel>,
    responders: Responders,
    violations: Vec<InvariantViolation>,
    deleted_topics: BTreeSet<String>,
    /// The brokers that have reported the creation of each topic.
    created_topics: BTreeSet<(String, ProcessId)>,
}

impl Invariants {
    /// Removes and returns the violations found since the last call.
    pub(crate) fn take_violations(&mut self) -> Vec<InvariantViolation> {
        std::mem::take(&mut self.violations)
    }

    /// Whether the node's log has the record written at `offset` in `leader_epoch`, or has removed it through deletion
    /// or compaction.
    pub(crate) fn has(&self, node: ProcessId, partition: &TopicPartition, offset: i64, leader_epoch: i32) -> bool {
        self.partitions
            .get(partition)
            .is_some_and(|model| model.has(node, offset, leader_epoch))
    }

    /// Whether the partition is checked, which ends once a client has requested the deletion of its topic.
    ///
    /// Notes identify topics by name, so a topic that is created again cannot be distinguished from the deleted one,
    /// and is not checked either.
    pub(crate) fn covers(&self, partition: &TopicPartition) -> bool {
        !self.deleted_topics.contains(&partition.topic)
    }

    /// The node that has led the partition in the highest epoch so far.
    pub(crate) fn latest_leader(&self, partition: &TopicPartition) -> Option<ProcessId> {
        self.partitions
            .get(partition)?
            .leaders
            .last_key_value()
            .map(|(_, leader)| *leader)
    }

    /// The last offset and the leader epoch of the last batch that was below any replica's high watermark.
    pub(crate) fn last_committed(&self, partition: &TopicPartition) -> Option<(i64, i32)> {
        if !self.covers(partition) {
            return None;
        }

        let last = self.partitions.get(partition)?.last_committed()?;
        Some((last.last_offset, last.leader_epoch))
    }

    /// Bounds the checker's memory: reduces the log models to one entry per leader epoch, and forgets the responders
    /// of events before the ordinal `first_recent`. Afterwards logs are compared by epoch rather than by batch, and
    /// [`Invariants::last_committed`] is reset.
    pub(crate) fn merge(&mut self, first_recent: u64) {
        self.partitions.values_mut().for_each(PartitionModel::merge);
        self.responders.forget_before(first_recent);
    }

    /// Checks the next event.
    pub(crate) fn observe(&mut self, event: &Event) {
        match &event.what {
            EventKind::Handled { process, input, effects } => {
                if let Input::Command(_, Command::Admin(AdminCommand::DeleteTopics { topics })) = input {
                    self.deleted_topics.extend(topics.iter().cloned());
                }
                for effect in effects {
                    self.observe_effect(event, *process, effect);
                }
            }
            // The restarted node has no log to load, so no note would reset these replicas.
            EventKind::Fault(Fault::DiskLost(process)) => {
                for partition in self.partitions.values_mut() {
                    if let Some(replica) = partition.replicas.get_mut(process) {
                        *replica = ReplicaLog::default();
                    }
                }
            }
            _ => {}
        }
    }

    fn observe_effect(&mut self, event: &Event, process: ProcessId, effect: &Effect) {
        match &effect.kind {
            // Any send may be a Produce response.
            EffectKind::Send { .. } => self.responders.record(event.id, process),
            EffectKind::Note(note) => {
                let has_updated_model = self.apply_note(event.id, process, note);
                // A trace without sends, as in this file's tests, has the broker's note as the cause of an
                // acknowledgement.
                if has_updated_model {
                    self.responders.record(event.id, process);
                }
            }
            // With acks=0 the offset is -1, and no broker has acknowledged the record.
            EffectKind::Reply(_, Reply::Acked(metadata)) if metadata.offset >= 0 => {
                let responder = event.cause.and_then(|cause| self.responders.process_of(cause.event));
                self.partition(&metadata.partition)
                    .acknowledge(metadata.offset, responder, event.id);
            }
            _ => {}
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
                let model = self.partition(partition);
                model.compacted_to = model.compacted_to.max(*end_offset);
            }
            Note::LogCreated { partition } => *self.replica(partition, node) = ReplicaLog::default(),
            Note::LogStart { partition, offset } => self.replica(partition, node).log_start = *offset,
            Note::LogLoaded { partition, log_start, log_end, .. } => {
                let replica = self.replica(partition, node);
                replica.log_start = *log_start;
                replica.truncate(*log_end);
            }
            Note::HighWatermark { partition, offset: high_watermark } => {
                if let Some(offset) = self.partition(partition).commit(node, *high_watermark) {
                    self.report_violation(event, partition, Violation::LogsDiffer { offset, node });
                }
            }
            Note::BecameLeader { partition, leader_epoch, .. } => {
                self.check_leader(event, node, partition, *leader_epoch)
            }
            _ => return false,
        }
        true
    }

    fn partition(&mut self, partition: &TopicPartition) -> &mut PartitionModel {
        self.partitions.entry(partition.clone()).or_default()
    }

    fn replica(&mut self, partition: &TopicPartition, node: ProcessId) -> &mut ReplicaLog {
        self.partition(partition).replicas.entry(node).or_default()
    }

    /// Checks that a new leader is the only one of its epoch, and has every acknowledged record.
    fn check_leader(&mut self, event: EventId, node: ProcessId, partition: &TopicPartition, leader_epoch: i32) {
        let model = self.partition(partition);
        let first = *model.leaders.entry(leader_epoch).or_insert(node);
        let lost = model.take_lost(node, leader_epoch);

        if first != node {
            self.report_violation(event, partition, Violation::TwoLeaders { leader_epoch, first, second: node });
        }
        if let Some(LostRecords { first_offset: offset, acknowledged_in: acknowledged, count: records }) = lost {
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
    use crate::protocol::node::{Causes, Instant, RecordMetadata};
    use crate::simulator::sim::Cause;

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
        invariants
            .take_violations()
            .iter()
            .map(|broken| broken.how.clone())
            .collect()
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
        EffectKind::Reply(crate::protocol::node::CallId(1), Reply::Acked(metadata))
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
