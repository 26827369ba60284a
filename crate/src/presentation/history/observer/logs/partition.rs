//! The logs of one partition's replicas.
//!
//! The replicas can differ, so one of them is the *reference log*, which decides whether a record counts as present or
//! lost. Two replicas can have different records at one offset, so a record is identified by its offset together with
//! the epoch of the leader that wrote it.

use super::{CommittedPartition, LogEntry, ReplicaLog};
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{Append, History, Leadership, PartitionHistory, TAIL_OFFSETS};
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::TopicPartition;

/// The reference log is the leader's, or the last leader's while the partition has none. If that broker has lost data
/// and has no successor yet, the longest log is the reference.
pub(crate) struct PartitionLogs {
    pub metadata: CommittedPartition,
    /// The replicas' logs, in the order of the assignment.
    pub replicas: Vec<ReplicaLog>,
    /// The index of the reference log in `replicas`.
    reference_index: usize,
    /// Whether the reference is only the longest log, and not a leader's. Any replica may then still be elected.
    pub(super) is_election_pending: bool,
    /// The page draws the offsets before this one as a gap. It is 0 except in a long run.
    pub shown_from: i64,
    /// An entry for each offset that was read from the reference log.
    pub entries: Vec<LogEntry>,
}

/// Whether the reference log has the copy of a record that one append has written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CopyState {
    InLog,
    /// Retention or compaction has removed the copy.
    Deleted,
    /// The log has never received the copy, or has truncated it.
    Missing,
}

impl PartitionLogs {
    /// Reads the log of each replica. In a long run only the logs' ends are read, back to `inspected_offset` if the
    /// user looks at an earlier offset.
    pub(super) fn read(
        lab: &Lab,
        history: &History,
        partition: &TopicPartition,
        inspected_offset: Option<i64>,
    ) -> Option<PartitionLogs> {
        let metadata = CommittedPartition::read(lab, history, partition)?;
        let partition_history = history.partitions.get(partition)?;
        let leader = trusted_leader(&metadata.leadership, partition_history);

        // One more offset is read than is shown, so that the page can draw a gap of one offset as that record.
        let shown_from = first_shown_offset(history, partition_history, inspected_offset);
        let replicas = read_replicas(lab, partition_history, partition, &metadata.replicas, leader, shown_from - 1);

        let leader_index = replicas.iter().position(|replica| Some(replica.node) == leader);
        let longest_index = || (0..replicas.len()).max_by_key(|index| replicas[*index].end);
        let reference_index = leader_index.or_else(longest_index)?;
        let is_election_pending = leader_index.is_none();
        let entries = replicas.get(reference_index)?.entries(partition_history);
        Some(PartitionLogs { metadata, replicas, reference_index, is_election_pending, shown_from, entries })
    }

    pub(crate) fn reference_replica(&self) -> &ReplicaLog {
        &self.replicas[self.reference_index]
    }

    /// The reference log's entry at an offset, if that offset was read.
    pub(crate) fn entry_at(&self, offset: i64) -> Option<&LogEntry> {
        self.entries
            .get(usize::try_from(offset - self.reference_replica().read_from).ok()?)
    }

    /// Like [`PartitionLogs::entry_at`], but only if the leader of this epoch wrote the entry.
    pub(crate) fn entry(&self, leader_epoch: i32, offset: i64) -> Option<&LogEntry> {
        self.entry_at(offset)
            .filter(|entry| entry.leader_epoch == leader_epoch)
    }

    pub(super) fn copy_state(&self, append: &Append) -> CopyState {
        let Append { leader_epoch, offset, .. } = *append;
        let log = self.reference_replica();

        // If the log has a record at this offset, that is this copy only if the same leader wrote it.
        let entry = self.entry_at(offset);
        if let Some(entry) = entry
            && entry.mark != Some(RecordStatus::Compacted)
        {
            return if entry.leader_epoch == leader_epoch { CopyState::InLog } else { CopyState::Missing };
        }

        // There is no record to compare, because the offset is compacted or outside the part that was read. The log's
        // leader epochs still tell whether it has received the copy and never truncated it.
        let is_received_and_untruncated = log.contains_or_deleted(leader_epoch, offset);
        if !is_received_and_untruncated {
            return CopyState::Missing;
        }

        let is_compacted = entry.is_some_and(|entry| entry.mark == Some(RecordStatus::Compacted));
        if is_compacted || offset < log.start { CopyState::Deleted } else { CopyState::InLog }
    }

    /// Whether any replica has this copy of a record, or has removed it only by retention or compaction.
    pub(super) fn is_in_any_replica(&self, append: &Append) -> bool {
        self.replicas
            .iter()
            .any(|replica| replica.contains_or_deleted(append.leader_epoch, append.offset))
    }
}

/// The leader whose log can be the reference: one that the controller has just elected, or else the broker that last
/// acted as the leader, unless it has lost data since.
fn trusted_leader(current: &Leadership, partition_history: &PartitionHistory) -> Option<i32> {
    let last_leader = partition_history.last_leader;
    let is_newly_elected = last_leader.is_none_or(|last| last.epoch < current.leader_epoch);
    if is_newly_elected && current.leader.is_some() {
        return current.leader;
    }
    last_leader.filter(|last| !last.has_lost_data).map(|last| last.node)
}

fn first_shown_offset(history: &History, partition_history: &PartitionHistory, inspected_offset: Option<i64>) -> i64 {
    // Only the history of a long run is summarized.
    if !history.is_summarized {
        return 0;
    }
    let tail_start = partition_history.end - TAIL_OFFSETS;
    inspected_offset
        .map_or(tail_start, |offset| offset.min(tail_start))
        .max(0)
}

/// Reads the replicas' logs from `from_offset` on, in the order of the assignment `nodes`. A node that is not simulated
/// is left out.
fn read_replicas(
    lab: &Lab,
    partition_history: &PartitionHistory,
    partition: &TopicPartition,
    nodes: &[i32],
    leader: Option<i32>,
    from_offset: i64,
) -> Vec<ReplicaLog> {
    // The leader's log is read first, because most followers have a prefix of it, and can share its batches.
    let read = |node: i32| ReplicaLog::read(lab, partition_history, partition, node, from_offset);
    let leader_log = leader.filter(|leader| nodes.contains(leader)).and_then(read);

    let mut replicas = Vec::new();
    for &follower in nodes.iter().filter(|node| Some(**node) != leader) {
        let prefix = leader_log
            .as_ref()
            .and_then(|log| log.follower_prefix(lab, partition_history, partition, follower));
        replicas.extend(prefix.or_else(|| read(follower)));
    }

    // The leader's log takes its place among the followers' logs.
    if let Some(log) = leader_log {
        let index = nodes.iter().position(|node| *node == log.node).unwrap_or(0);
        replicas.insert(index.min(replicas.len()), log);
    }
    replicas
}
