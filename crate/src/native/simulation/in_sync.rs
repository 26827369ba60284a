//! Checks the invariants behind acks=all after every event: each ISR member has all committed records, and a leader
//! appends nothing while the ISR is smaller than `min.insync.replicas`.
//!
//! An acknowledged record is lost only if a replica without it is elected, which takes a second, well-timed fault.
//! These checks fail before that happens. They use the events, and the logs that [`Invariants`] tracks.

use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::protocol::node::{Note, TopicPartition};
use crate::simulator::sim::{Event, EventKind, Invariants, ProcessId};

/// A violation of an invariant behind acks=all.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unsafe {
    /// An ISR member lacks the committed record at this offset. Electing it would lose the record.
    InSyncWithout { node: i32, offset: i64 },
    /// The leader appended a record while the ISR was smaller than `min.insync.replicas`.
    AppendedBelowMinIsr { leader: ProcessId, offset: i64, in_sync: usize },
}

/// A partition's state at the highest partition epoch seen so far.
#[derive(Debug, Clone, Default)]
struct PartitionState {
    partition_epoch: i32,
    leader: i32,
    isr: Vec<i32>,
    /// The ISR as seen by each broker that considers itself the leader.
    leaders: BTreeMap<ProcessId, LeaderView>,
}

/// The ISR as its leader sees it. A pending change may already be in effect: the leader applies it on the
/// AlterPartition response, without a note.
#[derive(Debug, Clone, Default)]
struct LeaderView {
    /// The size of the ISR in the leader's metadata.
    in_sync: usize,
    /// The requested ISRs that no metadata record has confirmed yet, oldest first.
    pending: Vec<Vec<i32>>,
}

impl LeaderView {
    fn on_metadata(&mut self, in_sync_replicas: &[i32]) {
        self.in_sync = in_sync_replicas.len();
        if let Some(confirmed) = self.pending.iter().position(|isr| isr == in_sync_replicas) {
            self.pending.drain(..=confirmed);
        }
    }

    /// The largest size that the ISR may have now, given the pending changes.
    fn in_sync_at_most(&self) -> usize {
        self.pending.iter().map(Vec::len).fold(self.in_sync, usize::max)
    }

    /// Whether a pending change removes this replica.
    fn may_have_left(&self, id: i32) -> bool {
        self.pending.iter().any(|isr| !isr.contains(&id))
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct InSync {
    nodes: BTreeMap<i32, ProcessId>,
    /// `min.insync.replicas` of the topics whose producers all use acks=all.
    min_isr: BTreeMap<String, usize>,
    partitions: BTreeMap<TopicPartition, PartitionState>,
    /// Brokers that have started but do not serve yet. The ISR may not reflect their data loss until then.
    recovering: BTreeSet<ProcessId>,
}

impl InSync {
    pub(crate) fn new(nodes: BTreeMap<i32, ProcessId>, min_isr: BTreeMap<String, usize>) -> InSync {
        InSync { nodes, min_isr, ..InSync::default() }
    }

    /// Checks the next event, which `logs` has already observed.
    pub(crate) fn observe(&mut self, event: &Event, logs: &Invariants) -> Option<(TopicPartition, Unsafe)> {
        let process = match &event.what {
            EventKind::Handled { process, .. } => process,
            EventKind::Booted { process } => {
                self.recovering.insert(*process);
                for state in self.partitions.values_mut() {
                    state.leaders.remove(process);
                }
                return None;
            }
            _ => return None,
        };

        let mut found = None;
        for note in event.notes() {
            let violation = self.on_note(*process, note, logs);
            found = found.or(violation);
        }
        found
    }

    fn on_note(&mut self, process: ProcessId, note: &Note, logs: &Invariants) -> Option<(TopicPartition, Unsafe)> {
        let (partition, violation) = match note {
            Note::Serving { .. } => {
                self.recovering.remove(&process);
                return None;
            }
            Note::PartitionChanged { partition, leader, partition_epoch, in_sync_replicas, .. } => {
                let state = self.state_mut(partition);
                if let Some(view) = state.leaders.get_mut(&process) {
                    view.on_metadata(in_sync_replicas);
                }

                // Every broker reports each change. Only the first report of a newer epoch counts. A state with an
                // empty ISR, as before the partition's first report, accepts any epoch.
                let is_known = *partition_epoch <= state.partition_epoch && !state.isr.is_empty();
                if is_known {
                    return None;
                }

                state.partition_epoch = *partition_epoch;
                state.leader = *leader;
                state.isr.clone_from(in_sync_replicas);
                (partition, self.check_isr(partition, logs))
            }
            Note::BecameLeader { partition, in_sync_replicas, .. } => {
                let view = LeaderView { in_sync: in_sync_replicas.len(), pending: Vec::new() };
                self.state_mut(partition).leaders.insert(process, view);
                return None;
            }
            Note::BecameFollower { partition, .. } => {
                self.state_mut(partition).leaders.remove(&process);
                return None;
            }
            Note::IsrChangeAsked { partition, in_sync_replicas } => {
                if let Some(view) = self.state_mut(partition).leaders.get_mut(&process) {
                    view.pending.push(in_sync_replicas.clone());
                }
                return None;
            }
            Note::HighWatermark { partition, .. } => {
                let leader = self
                    .partitions
                    .get(partition)
                    .and_then(|state| self.nodes.get(&state.leader));
                if leader != Some(&process) {
                    return None;
                }
                (partition, self.check_isr(partition, logs))
            }
            Note::Appended { partition, base_offset, .. } => {
                (partition, self.check_append(process, partition, *base_offset))
            }
            _ => return None,
        };
        Some((partition.clone(), violation?))
    }

    fn state_mut(&mut self, partition: &TopicPartition) -> &mut PartitionState {
        self.partitions.entry(partition.clone()).or_default()
    }

    /// Checks that each ISR member has the last committed batch. Logs that agree on it agree on all earlier ones.
    fn check_isr(&self, partition: &TopicPartition, logs: &Invariants) -> Option<Unsafe> {
        let state = self.partitions.get(partition)?;
        let (offset, leader_epoch) = logs.last_committed(partition)?;
        let leader = self
            .nodes
            .get(&state.leader)
            .and_then(|process| state.leaders.get(process));

        for id in &state.isr {
            let Some(process) = self.nodes.get(id) else { continue };
            let may_have_left = leader.is_some_and(|leader| leader.may_have_left(*id));
            if may_have_left || self.recovering.contains(process) {
                continue;
            }
            if !logs.has(*process, partition, offset, leader_epoch) {
                return Some(Unsafe::InSyncWithout { node: *id, offset });
            }
        }
        None
    }

    fn check_append(&self, leader: ProcessId, partition: &TopicPartition, offset: i64) -> Option<Unsafe> {
        let in_sync = self
            .partitions
            .get(partition)?
            .leaders
            .get(&leader)?
            .in_sync_at_most();
        let min_isr = *self.min_isr.get(&partition.topic)?;
        (in_sync < min_isr).then_some(Unsafe::AppendedBelowMinIsr { leader, offset, in_sync })
    }
}
