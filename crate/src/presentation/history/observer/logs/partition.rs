//! The logs of one partition's replicas, compared with each other.
//!
//! The replicas can differ, so one of them is the *reference log*: usually the leader's. A record counts as present,
//! lost or duplicated by what that log has. A record is identified by its offset and the epoch of the leader that wrote
//! it. A log *has had* a record if it has it now, or if retention or compaction has removed it.
//!
//! A long live run has a *summarized* history. Then only the end of each log is read, and the older sends are "only
//! counted": the history keeps just their offsets. A *send* is one call of a producer's `send`, and a *mark* is the
//! label that the page puts on a record.

use super::{CommittedPartition, LogEntry, LogTotals, Logs, Presence, ReplicaLog};
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{Append, History, Leadership, PartitionHistory, TAIL_OFFSETS};
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::TopicPartition;

pub(crate) struct PartitionLogs {
    pub metadata: CommittedPartition,
    /// The replicas' logs, in the order of the assignment.
    pub replicas: Vec<ReplicaLog>,
    /// The index of the reference log in `replicas`.
    reference: usize,
    /// Whether no leader's log can be the reference, usually because the last leader has lost data and has no successor
    /// yet. Any replica may then still be elected.
    pub(super) is_undecided: bool,
    /// Offsets before this one are shown only as a gap. It is 0 unless the history is summarized.
    pub shown_from: i64,
    /// An entry for each offset that was read from the reference log.
    pub entries: Vec<LogEntry>,
}

/// The records of a log, without transaction markers.
pub(crate) struct RecordCount {
    pub in_log: usize,
    /// The records that retention, compaction or DeleteRecords has removed.
    pub deleted: usize,
}

/// The node whose log is the reference: a newly elected leader, or else the last leader, unless that has lost data.
fn reference_leader(current: &Leadership, history: &PartitionHistory) -> Option<i32> {
    let last_leader = history.last_leader;
    let is_newly_elected = last_leader.is_none_or(|last| last.epoch < current.leader_epoch);
    if is_newly_elected && current.leader.is_some() {
        return current.leader;
    }
    last_leader.filter(|last| !last.lost_data).map(|last| last.node)
}

/// Reads the replicas' logs from `offset` on, in the order of the assignment `nodes`.
fn read_replicas(
    lab: &Lab,
    history: &PartitionHistory,
    name: &TopicPartition,
    nodes: &[i32],
    leader: Option<i32>,
    offset: i64,
) -> Vec<ReplicaLog> {
    let read = |node: i32| ReplicaLog::read(lab, history, name, node, offset);
    let leaders_log = leader.filter(|leader| nodes.contains(leader)).and_then(read);

    // A follower whose log is a prefix of the leader's shares the leader's batches, and is not read from its disk.
    let mut replicas = Vec::new();
    for &node in nodes.iter().filter(|node| Some(**node) != leader) {
        let prefix = leaders_log
            .as_ref()
            .and_then(|log| log.prefix_on(lab, history, name, node));
        replicas.extend(prefix.or_else(|| read(node)));
    }

    if let Some(log) = leaders_log {
        let index = nodes.iter().position(|node| *node == log.node).unwrap_or(0);
        replicas.insert(index.min(replicas.len()), log);
    }
    replicas
}

impl PartitionLogs {
    /// Reads the log of each replica. The reference log is the leader's. Without a leader it is the last leader's, or
    /// the longest if that leader has lost data.
    ///
    /// `opened` is an offset that the reader looks at. The log is read from there even if the history is summarized.
    pub(super) fn read(
        lab: &Lab,
        history: &History,
        name: &TopicPartition,
        opened: Option<i64>,
    ) -> Option<PartitionLogs> {
        let metadata = CommittedPartition::read(lab, history, name)?;
        let partition_history = history.partitions.get(name)?;
        let tail_start = if history.is_summarized { partition_history.end - TAIL_OFFSETS } else { 0 };
        let shown_from = opened.map_or(tail_start, |opened| opened.min(tail_start)).max(0);

        let leader = reference_leader(&metadata.leadership, partition_history);
        // The page draws the offsets before `shown_from` as a gap. One more offset is read, so that the page can draw a
        // single hidden offset instead of a gap in its place.
        let replicas = read_replicas(lab, partition_history, name, &metadata.replicas, leader, shown_from - 1);

        let leader_index = replicas.iter().position(|replica| Some(replica.node) == leader);
        let longest = || (0..replicas.len()).max_by_key(|index| replicas[*index].end);
        let reference = leader_index.or_else(longest)?;
        let entries = replicas.get(reference)?.entries(partition_history);
        Some(PartitionLogs { metadata, replicas, reference, is_undecided: leader_index.is_none(), shown_from, entries })
    }

    pub(crate) fn reference_replica(&self) -> &ReplicaLog {
        &self.replicas[self.reference]
    }

    /// The entry of the reference log, if it has this offset from the leader of this epoch.
    pub(crate) fn entry(&self, leader_epoch: i32, offset: i64) -> Option<&LogEntry> {
        self.entry_at(offset)
            .filter(|entry| entry.leader_epoch == leader_epoch)
    }

    pub(crate) fn entry_at(&self, offset: i64) -> Option<&LogEntry> {
        self.entries
            .get(usize::try_from(offset - self.reference_replica().read_from).ok()?)
    }

    /// Counts the records of the reference log, including the part that was not read.
    pub(crate) fn count(&self, lab: &Lab, history: &PartitionHistory, name: &TopicPartition) -> RecordCount {
        let marks_without_record =
            [RecordStatus::CommitMarker, RecordStatus::AbortMarker, RecordStatus::Compacted].map(Some);
        let log = self.reference_replica();
        let read_records = self
            .entries
            .iter()
            .filter(|entry| !marks_without_record.contains(&entry.mark));
        let in_log = read_records.count() + log.unread_records(lab, history, name);

        // Every offset once had a record or a marker. Compaction removes records anywhere, and otherwise only those
        // below the log's start are gone.
        let deleted = if history.is_compacted {
            (log.end as usize).saturating_sub(log.markers(history, 0..log.end) + in_log)
        } else {
            (log.start as usize).saturating_sub(log.markers(history, 0..log.start))
        };
        RecordCount { in_log, deleted }
    }

    /// Looks up one copy of a record in the reference log.
    pub(super) fn presence(&self, append: &Append) -> Presence {
        let Append { leader_epoch, offset, .. } = *append;
        let log = self.reference_replica();

        // If the log has a record at this offset, that is this copy only if the same leader wrote it.
        let entry = self.entry_at(offset);
        if let Some(entry) = entry
            && entry.mark != Some(RecordStatus::Compacted)
        {
            return if entry.leader_epoch == leader_epoch { Presence::InLog(offset) } else { Presence::Absent };
        }
        if !log.has_had(leader_epoch, offset) {
            return Presence::Absent;
        }

        // The log has had the copy. Either it is in the part that was not read, or retention or compaction removed it.
        let is_in_unread_part = entry.is_none() && offset >= log.start;
        if is_in_unread_part { Presence::InLog(offset) } else { Presence::Deleted }
    }

    /// The replicas that may become the reference log. A record that any of them has is not lost.
    pub(super) fn candidates(&self) -> &[ReplicaLog] {
        if self.is_undecided { &self.replicas } else { std::slice::from_ref(self.reference_replica()) }
    }

    /// Adds the lost and duplicated records of the sends that are only counted, of which the history keeps the offsets.
    pub(super) fn count_older_sends(&self, history: &PartitionHistory, totals: &mut LogTotals) {
        let reference = self.reference_replica();
        for (epoch, offsets) in &history.offsets_by_epoch {
            // A log loses an epoch's records only from the end, so every offset after the last kept one is missing.
            let kept = self
                .candidates()
                .iter()
                .flat_map(|log| log.ranges_of(*epoch))
                .filter(|range| !range.is_empty());
            let kept_end = kept.map(|range| range.end).max().unwrap_or(0);
            totals.lost += offsets.acknowledged.count(kept_end..i64::MAX);
            totals.lost_with_acks_all += offsets.acknowledged_by_all.count(kept_end..i64::MAX);

            for range in reference.ranges_of(*epoch) {
                let undeleted = range.start.max(reference.start)..range.end;
                totals.duplicates += offsets.duplicates.count(undeleted);
            }
        }
    }

    /// The entries of one of the replicas. Those that the reference log lacks are marked as lost if they were
    /// acknowledged, and otherwise as diverged.
    pub(crate) fn entries_of(
        &self,
        logs: &Logs<'_>,
        replica: &ReplicaLog,
        history: &PartitionHistory,
    ) -> Vec<LogEntry> {
        if replica.is_prefix || replica.node == self.reference_replica().node {
            return self.entries[..self.entries.partition_point(|entry| entry.offset < replica.end)].to_vec();
        }

        let mut entries = replica.entries(history);
        for entry in &mut entries {
            if entry.mark != Some(RecordStatus::Compacted) {
                entry.mark = self.mark_against_reference(entry, logs, history);
            }
        }
        entries
    }

    /// The mark of another replica's entry, which depends on what the reference log has at its offset.
    fn mark_against_reference(
        &self,
        entry: &LogEntry,
        logs: &Logs<'_>,
        history: &PartitionHistory,
    ) -> Option<RecordStatus> {
        let LogEntry { leader_epoch, offset, .. } = *entry;
        if let Some(same_record) = self.entry(leader_epoch, offset)
            && same_record.mark != Some(RecordStatus::Compacted)
        {
            return same_record.mark;
        }

        // The record is not missing if its replica may still be elected, or if the reference log has had it.
        if self.is_undecided || self.reference_replica().has_had(leader_epoch, offset) {
            return entry.mark;
        }

        // A missing record is lost if it was acknowledged. The epoch's offsets cover sends that are only counted.
        let is_lost_send = entry.send.is_some_and(|send| logs.is_lost(send));
        let is_acknowledged_offset = history
            .offsets_by_epoch
            .get(&leader_epoch)
            .is_some_and(|epoch| epoch.acknowledged.contains(offset));
        Some(if is_lost_send || is_acknowledged_offset { RecordStatus::Lost } else { RecordStatus::Diverged })
    }
}
