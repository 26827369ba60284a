//! The logs as they are on the replicas' disks, and the outcome of each send.
//!
//! The replicas of a partition can differ, so one of them is the *reference log*: usually the leader's. A record counts
//! as present, lost or duplicated by what that log has. Of a summarized history (a long live run), only the end of each
//! log is read.

mod replica;

pub(crate) use replica::{Decoded, Entry, ReplicaLog, decode, visit_records};

use crate::history::accumulated::{Append, History, Leadership, PartitionHistory, Send, SendState, TAIL_OFFSETS};
use crate::history::state::servers;
use crate::history::status::RecordMark;
use crate::lab::Lab;
use crate::metadata::PartitionRegistration;
use crate::node::{TopicPartition, earliest};
use crate::ordered::BTreeMap;
use crate::sorting::SharedSort;

/// Every partition of every topic that is not internal.
pub(crate) struct Logs<'a> {
    history: &'a History,
    pub partitions: BTreeMap<TopicPartition, PartitionLog>,
    /// Parallel to the history's recent sends.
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
    Lost,
}

/// What the controller has committed about a partition.
pub(crate) struct Metadata {
    pub leadership: Leadership,
    pub replicas: Vec<i32>,
    /// The replicas that a reassignment is adding, and those that it is removing.
    pub adding: Vec<i32>,
    pub removing: Vec<i32>,
    pub last_known_elr: Vec<i32>,
    pub min_isr: usize,
}

pub(crate) struct PartitionLog {
    pub metadata: Metadata,
    /// The replicas' logs, in the order of the assignment.
    pub replicas: Vec<ReplicaLog>,
    /// The index of the reference log in `replicas`.
    reference: usize,
    /// The last leader has lost data and has no successor yet, so any replica may still be elected.
    is_undecided: bool,
    /// Offsets before this one are shown only as a gap. It is 0 unless the history is summarized.
    pub shown_from: i64,
    /// An entry for each offset that was read from the reference log.
    pub entries: Vec<Entry>,
}

/// The records of a log, without transaction markers.
pub(crate) struct RecordCount {
    pub in_log: usize,
    /// The records that retention, compaction or DeleteRecords has removed.
    pub deleted: usize,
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

impl Metadata {
    /// Reads the newest metadata of a partition. Returns `None` if the partition does not exist.
    pub fn read(lab: &Lab, history: &History, name: &TopicPartition) -> Option<Metadata> {
        let images = servers(lab).filter_map(|(_, server)| Some((server.metadata()?, server.config())));
        let newest = images.max_by_key(|(image, _)| image.end_offset);
        let registration = newest.and_then(|(image, _)| image.topic(&name.topic)?.partitions.get(&name.partition));

        // The newest image may lack the partition only because every node is down or still replaying the metadata log.
        // The partition is deleted only if that image is newer than the metadata in which the history has seen it.
        let known = history.partitions.get(name);
        let is_image_newer =
            |known: &PartitionHistory| newest.is_some_and(|(image, _)| image.end_offset > known.listed_at);
        if registration.is_none() && known.is_some_and(is_image_newer) {
            return None;
        }

        let reported = known.and_then(|known| known.leadership.clone());
        let candidates = reported.into_iter().chain(registration.map(leadership));
        let mut leadership = candidates.max_by_key(|leadership| leadership.partition_epoch)?;
        leadership.isr.shared_sort();
        leadership.elr.shared_sort();

        let replicas = match registration {
            Some(registration) => registration.replicas.clone(),
            None => known?.replicas.keys().copied().collect(),
        };
        let min_isr =
            newest.map_or(1, |(image, config)| image.topic_configs(&name.topic, config).min_insync_replicas());
        let adding = registration.map(|partition| partition.adding_replicas.clone());
        let removing = registration.map(|partition| partition.removing_replicas.clone());
        let last_known_elr = registration.map(|partition| partition.last_known_elr.clone());
        Some(Metadata {
            leadership,
            replicas,
            adding: adding.unwrap_or_default(),
            removing: removing.unwrap_or_default(),
            last_known_elr: last_known_elr.unwrap_or_default(),
            min_isr: min_isr.try_into().unwrap_or(1),
        })
    }
}

fn leadership(registration: &PartitionRegistration) -> Leadership {
    Leadership {
        leader: (registration.leader >= 0).then_some(registration.leader),
        leader_epoch: registration.leader_epoch,
        partition_epoch: registration.partition_epoch,
        isr: registration.isr.clone(),
        elr: registration.elr.clone(),
    }
}

/// The node whose log is the reference: a newly elected leader, or else the last leader, unless that has lost data.
fn reference_leader(current: &Leadership, history: &PartitionHistory) -> Option<i32> {
    let last = history.last_leader;
    let is_newer = last.is_none_or(|last| last.epoch < current.leader_epoch);
    if is_newer && current.leader.is_some() {
        return current.leader;
    }
    last.filter(|last| !last.lost_data).map(|last| last.node)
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

impl PartitionLog {
    /// Reads the log of each replica. The reference log is the leader's. Without a leader it is the last leader's, or
    /// the longest if that leader has lost data.
    ///
    /// `opened` is an offset from which the log is read even if the history is summarized.
    fn read(lab: &Lab, history: &History, name: &TopicPartition, opened: Option<i64>) -> Option<PartitionLog> {
        let metadata = Metadata::read(lab, history, name)?;
        let is_summarized = history.is_summarized;
        let history = history.partitions.get(name)?;
        let tail = if is_summarized { history.end - TAIL_OFFSETS } else { 0 };
        let shown_from = opened.map_or(tail, |opened| opened.min(tail)).max(0);

        let leader = reference_leader(&metadata.leadership, history);
        // One more offset is read than is shown, so that a gap never hides just a single offset.
        let replicas = read_replicas(lab, history, name, &metadata.replicas, leader, shown_from - 1);

        let leader_index = replicas.iter().position(|replica| Some(replica.node) == leader);
        let longest = || (0..replicas.len()).max_by_key(|index| replicas[*index].end);
        let reference = leader_index.or_else(longest)?;
        let entries = replicas.get(reference)?.entries(history);
        Some(PartitionLog { metadata, replicas, reference, is_undecided: leader_index.is_none(), shown_from, entries })
    }

    pub fn reference(&self) -> &ReplicaLog {
        &self.replicas[self.reference]
    }

    /// The entry of the reference log, if it has this offset from the leader of this epoch.
    pub fn entry(&self, leader_epoch: i32, offset: i64) -> Option<&Entry> {
        self.entry_at(offset)
            .filter(|entry| entry.leader_epoch == leader_epoch)
    }

    pub fn entry_at(&self, offset: i64) -> Option<&Entry> {
        self.entries
            .get(usize::try_from(offset - self.reference().read_from).ok()?)
    }

    /// Counts the records of the reference log, including the part that was not read.
    pub fn count(&self, lab: &Lab, history: &PartitionHistory, name: &TopicPartition) -> RecordCount {
        let no_record = [RecordMark::CommitMarker, RecordMark::AbortMarker, RecordMark::Compacted].map(Some);
        let log = self.reference();
        let read = self.entries.iter().filter(|entry| !no_record.contains(&entry.mark));
        let in_log = read.count() + log.unread_records(lab, history, name);

        let deleted = if history.is_compacted {
            (log.end as usize).saturating_sub(log.markers(history, 0..log.end) + in_log)
        } else {
            (log.start as usize).saturating_sub(log.markers(history, 0..log.start))
        };
        RecordCount { in_log, deleted }
    }

    /// Looks up one copy of a record in the reference log.
    fn presence(&self, append: &Append) -> Presence {
        let Append { leader_epoch, offset, .. } = *append;
        let log = self.reference();

        // If the log has a record at this offset, that is this copy only if the same leader wrote it.
        let entry = self.entry_at(offset);
        if let Some(entry) = entry
            && entry.mark != Some(RecordMark::Compacted)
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
    fn candidates(&self) -> &[ReplicaLog] {
        if self.is_undecided { &self.replicas } else { std::slice::from_ref(self.reference()) }
    }

    /// Adds the lost and duplicated records of the sends that are only counted, of which the history keeps the offsets.
    fn count_older_sends(&self, history: &PartitionHistory, totals: &mut LogTotals) {
        let reference = self.reference();
        for (epoch, offsets) in &history.epochs {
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

    /// The entries of any replica. Those that the reference log lacks are lost or diverged.
    pub fn entries_of(&self, logs: &Logs<'_>, replica: &ReplicaLog, history: &PartitionHistory) -> Vec<Entry> {
        if replica.is_prefix || replica.node == self.reference().node {
            return self.entries[..self.entries.partition_point(|entry| entry.offset < replica.end)].to_vec();
        }

        let mut entries = replica.entries(history);
        for entry in &mut entries {
            if entry.mark != Some(RecordMark::Compacted) {
                entry.mark = self.mark_against_reference(entry, logs, history);
            }
        }
        entries
    }

    /// The mark of another replica's entry, which depends on what the reference log has at its offset.
    fn mark_against_reference(&self, entry: &Entry, logs: &Logs<'_>, history: &PartitionHistory) -> Option<RecordMark> {
        let Entry { leader_epoch, offset, .. } = *entry;
        if let Some(same_record) = self.entry(leader_epoch, offset)
            && same_record.mark != Some(RecordMark::Compacted)
        {
            return same_record.mark;
        }

        // The record is not missing if its replica may still be elected, or if the reference log has had it.
        if self.is_undecided || self.reference().has_had(leader_epoch, offset) {
            return entry.mark;
        }

        // A missing record is lost if it was acknowledged. The epoch's offsets cover sends that are only counted.
        let is_lost_send = entry.send.is_some_and(|send| logs.is_lost(send));
        let is_acknowledged_offset = history
            .epochs
            .get(&leader_epoch)
            .is_some_and(|epoch| epoch.acknowledged.contains(offset));
        Some(if is_lost_send || is_acknowledged_offset { RecordMark::Lost } else { RecordMark::Diverged })
    }
}

impl<'a> Logs<'a> {
    /// Reads all logs. `opened` is an offset from which a log is read even if the history is summarized.
    pub fn read(lab: &Lab, history: &'a History, opened: Option<&(TopicPartition, i64)>) -> Logs<'a> {
        let read = |name: &TopicPartition| {
            let opened = opened
                .filter(|(partition, _)| partition == name)
                .map(|(_, offset)| *offset);
            Some((name.clone(), PartitionLog::read(lab, history, name, opened)?))
        };
        let partitions = history.partitions.keys().filter_map(read).collect();
        let mut logs = Logs { history, partitions, presence: Vec::new(), duplicates: 0 };

        logs.presence = history.sends.recent().iter().map(|send| logs.find(send)).collect();
        logs.mark_duplicates();
        logs.mark_reordered_and_written();
        logs
    }

    fn log_of(&self, send: &Send) -> Option<&PartitionLog> {
        if send.is_obsolete {
            return None;
        }
        self.partitions.get(send.partition.as_ref()?)
    }

    /// Looks for any copy of a send's record in its partition's log.
    fn find(&self, send: &Send) -> Presence {
        let is_expected_in_log = send.state == SendState::Acknowledged && !send.in_network;
        let missing = if is_expected_in_log { Presence::Lost } else { Presence::Absent };

        let Some(log) = self.log_of(send) else {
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

        // While any replica may still be elected, a copy in any of them counts.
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

    /// Marks and counts the duplicates. A record is one if its topic has an earlier copy, not counting the copies in
    /// open and aborted transactions.
    fn mark_duplicates(&mut self) {
        let sends = &self.history.sends;
        let has_copies = sends
            .recent()
            .iter()
            .any(|send| send.appends.len() > 1 || send.original != send.id);
        if !has_copies {
            return;
        }

        let mut copies = Vec::new();
        // A send that repeats an earlier one has that send as its original. This has the earliest copy of each
        // original, at the original's index among the recent sends.
        let mut earliest_copies: Vec<Option<&Append>> = vec![None; sends.recent().len()];
        for (index, send) in sends.recent().iter().enumerate() {
            let Some(log) = self.log_of(send) else { continue };
            let original_index =
                if send.original == send.id { index } else { sends.index_of(send.original).unwrap_or(index) };
            for append in &send.appends {
                // At this point, only transactions and compaction have marked entries.
                let has_mark = log.entry_at(append.offset).is_some_and(|entry| entry.mark.is_some());
                if matches!(log.presence(append), Presence::InLog(_)) && !has_mark {
                    earliest_copies[original_index] = earliest(&[earliest_copies[original_index], Some(append)]);
                    copies.push((original_index, send, append));
                }
            }
        }

        for (original_index, send, append) in copies {
            let is_earliest_copy = earliest_copies[original_index] >= Some(append);
            if is_earliest_copy {
                continue;
            }

            self.duplicates += 1;
            let log = send
                .partition
                .as_ref()
                .and_then(|partition| self.partitions.get_mut(partition));
            if let Some(log) = log
                && let Ok(index) = log.entries.binary_search_by_key(&append.offset, |entry| entry.offset)
            {
                log.entries[index].mark = Some(RecordMark::Duplicate);
            }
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
                if send.state == SendState::Failed && !send.is_extra_attempt {
                    entry.mark.get_or_insert(RecordMark::Written);
                } else if order < *highest_order {
                    entry.mark.get_or_insert(RecordMark::Reordered);
                }
                *highest_order = order.max(*highest_order);
            }
        }
    }

    /// The entries that were read of all reference logs, by partition and offset.
    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.partitions.values().flat_map(|log| &log.entries)
    }

    /// Whether and where a send's record is in its log. Returns `None` for a send that is only counted.
    pub fn presence(&self, send: usize) -> Option<Presence> {
        self.presence.get(self.history.sends.index_of(send)?).copied()
    }

    pub fn is_lost(&self, send: usize) -> bool {
        self.presence(send) == Some(Presence::Lost)
    }

    pub fn is_in_log(&self, send: usize) -> bool {
        matches!(self.presence(send), Some(Presence::InLog(_)))
    }

    /// Counts the records, including the sends that are only counted, and the parts of the logs that were not read.
    pub fn totals(&self, lab: &Lab) -> LogTotals {
        let never_appended = self.history.sends.never_appended;
        let mut totals = LogTotals {
            lost: never_appended.total,
            lost_with_acks_all: never_appended.with_acks_all,
            duplicates: self.duplicates,
            ..LogTotals::default()
        };
        for (send, presence) in self.history.sends.recent().iter().zip(&self.presence) {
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
