//! What acks=all rests on, watched event by event: whoever counts as in sync has all that is committed, and a leader takes
//! no record while too few are in sync to commit it.
//!
//! An acknowledged record is lost only if one that lacks it is elected. That takes another fault at the right moment; this
//! sees it coming. In: events, and the logs as [`Invariants`] knows them. Out: what is wrong.

use crate::node::{EffectKind, Note, TopicPartition};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::sim::{Event, EventKind, Invariants, ProcessId};

/// What acks=all could not promise any more.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unsafe {
    /// This node is in sync and lacks the committed record at this offset: elected, it would lose it.
    InSyncWithout { node: i32, offset: i64 },
    /// The leader took a record while so few were in sync that it could not be committed.
    AppendedBelowMinIsr { leader: ProcessId, offset: i64, in_sync: usize },
}

/// A partition as the cluster has decided it last.
#[derive(Debug, Clone, Default)]
struct Decided {
    partition_epoch: i32,
    leader: i32,
    isr: Vec<i32>,
    /// What each leader may know of who is in sync.
    leaders: BTreeMap<ProcessId, Known>,
}

/// A leader hears from the controller's answer that its change was made, before the record comes, and says nothing then.
#[derive(Debug, Clone, Default)]
struct Known {
    in_sync: usize,
    /// What it has asked for and no record has said yet, in that order.
    asked: Vec<Vec<i32>>,
}

impl Known {
    fn heard(&mut self, in_sync_replicas: &[i32]) {
        self.in_sync = in_sync_replicas.len();
        if let Some(said) = self.asked.iter().position(|asked| asked == in_sync_replicas) {
            self.asked.drain(..=said);
        }
    }

    fn in_sync_at_most(&self) -> usize {
        self.asked.iter().map(Vec::len).fold(self.in_sync, usize::max)
    }

    /// Who is to leave may have left.
    fn may_have_left(&self, id: i32) -> bool {
        self.asked.iter().any(|asked| !asked.contains(&id))
    }
}

#[derive(Debug, Clone, Default)]
pub struct InSync {
    nodes: BTreeMap<i32, ProcessId>,
    /// `min.insync.replicas` of topics to which everybody produces with acks=all.
    min_isr: BTreeMap<String, usize>,
    partitions: BTreeMap<TopicPartition, Decided>,
    /// In another life since it was in sync. Until it serves again, the cluster need not know what it has lost.
    returning: BTreeSet<ProcessId>,
}

impl InSync {
    pub fn new(nodes: BTreeMap<i32, ProcessId>, min_isr: BTreeMap<String, usize>) -> InSync {
        InSync { nodes, min_isr, ..InSync::default() }
    }

    /// Takes the next event, which `logs` have taken already.
    pub fn observe(&mut self, event: &Event, logs: &Invariants) -> Option<(TopicPartition, Unsafe)> {
        let (process, effects) = match &event.what {
            EventKind::Handled { process, effects, .. } => (process, effects),
            EventKind::Booted { process } => {
                self.returning.insert(*process);
                for decided in self.partitions.values_mut() {
                    decided.leaders.remove(process);
                }
                return None;
            }
            _ => return None,
        };
        let mut found = None;
        for effect in effects {
            let EffectKind::Note(note) = &effect.kind else { continue };
            let wrong = self.noted(*process, note, logs);
            found = found.or(wrong);
        }
        found
    }

    fn noted(&mut self, process: ProcessId, note: &Note, logs: &Invariants) -> Option<(TopicPartition, Unsafe)> {
        let (partition, wrong) = match note {
            Note::Serving { .. } => {
                self.returning.remove(&process);
                return None;
            }
            Note::PartitionChanged { partition, leader, partition_epoch, in_sync_replicas, .. } => {
                let decided = self.decided(partition);
                if let Some(known) = decided.leaders.get_mut(&process) {
                    known.heard(in_sync_replicas);
                }
                if *partition_epoch <= decided.partition_epoch && !decided.isr.is_empty() {
                    return None;
                }
                decided.partition_epoch = *partition_epoch;
                decided.leader = *leader;
                decided.isr.clone_from(in_sync_replicas);
                (partition, self.lacks_committed(partition, logs))
            }
            Note::BecameLeader { partition, in_sync_replicas, .. } => {
                let known = Known { in_sync: in_sync_replicas.len(), asked: Vec::new() };
                self.decided(partition).leaders.insert(process, known);
                return None;
            }
            Note::BecameFollower { partition, .. } => {
                self.decided(partition).leaders.remove(&process);
                return None;
            }
            Note::IsrChangeAsked { partition, in_sync_replicas } => {
                if let Some(known) = self.decided(partition).leaders.get_mut(&process) {
                    known.asked.push(in_sync_replicas.clone());
                }
                return None;
            }
            Note::HighWatermark { partition, .. } => {
                let leader = self.partitions.get(partition).and_then(|decided| self.nodes.get(&decided.leader));
                if leader != Some(&process) {
                    return None;
                }
                (partition, self.lacks_committed(partition, logs))
            }
            Note::Appended { partition, base_offset, .. } => {
                (partition, self.in_vain(process, partition, *base_offset))
            }
            _ => return None,
        };
        Some((partition.clone(), wrong?))
    }

    fn decided(&mut self, partition: &TopicPartition) -> &mut Decided {
        self.partitions.entry(partition.clone()).or_default()
    }

    /// Logs that agree on the last committed batch agree on all before it.
    fn lacks_committed(&self, partition: &TopicPartition, logs: &Invariants) -> Option<Unsafe> {
        let decided = self.partitions.get(partition)?;
        let (offset, leader_epoch) = logs.last_committed(partition)?;
        let leader = self.nodes.get(&decided.leader).and_then(|process| decided.leaders.get(process));
        let stays = |id: &&i32| leader.is_none_or(|leader| !leader.may_have_left(**id));
        let lacks = |id: &&i32| {
            let process = self.nodes.get(id).filter(|process| !self.returning.contains(process));
            process.is_some_and(|process| !logs.has(*process, partition, offset, leader_epoch))
        };
        let node = decided.isr.iter().filter(stays).find(lacks)?;
        Some(Unsafe::InSyncWithout { node: *node, offset })
    }

    fn in_vain(&self, leader: ProcessId, partition: &TopicPartition, offset: i64) -> Option<Unsafe> {
        let in_sync = self.partitions.get(partition)?.leaders.get(&leader)?.in_sync_at_most();
        let min_isr = *self.min_isr.get(&partition.topic)?;
        (in_sync < min_isr).then_some(Unsafe::AppendedBelowMinIsr { leader, offset, in_sync })
    }
}
