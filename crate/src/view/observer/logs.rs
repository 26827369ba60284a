//! The logs as they are on the replicas' disks, and what has become of each send in them.

use bytes::Bytes;

use super::history::{History, Leadership, PartitionHistory, SendState};
use crate::config::topic_key;
use crate::experiment::Lab;
use crate::metadata::PartitionRegistration;
use crate::node::TopicPartition;
use crate::ordered::BTreeMap;
use crate::record::{Batch, Batches, EndTransactionMarker};
use crate::view::RecordMark;
use crate::view::state::{segments, servers};

/// The most that one batch is decompressed to.
const DECOMPRESSED_BYTES_MAX: usize = 64 << 20;

/// Every partition of every topic that is not internal.
pub(in crate::view) struct Logs {
    pub partitions: BTreeMap<TopicPartition, PartitionLog>,
    /// By send id.
    pub presence: Vec<Presence>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::view) enum Presence {
    /// Not acknowledged, or still on its way.
    Absent,
    /// The offset of its first copy.
    InLog(i64),
    /// Removed with the start of the log.
    Deleted,
    Lost,
}

/// What the controller has committed about a partition.
pub(in crate::view) struct Metadata {
    pub leadership: Leadership,
    pub replicas: Vec<i32>,
    pub last_known_elr: Vec<i32>,
    pub min_isr: usize,
}

pub(in crate::view) struct PartitionLog {
    pub metadata: Metadata,
    /// In the order of the assignment.
    pub replicas: Vec<ReplicaLog>,
    /// The replica that records are looked for in; see [`PartitionLog::read`].
    reference: usize,
    /// The last leader has lost data and has no successor yet, so any replica may still turn out to be right.
    is_undecided: bool,
    /// One for each offset of the reference log.
    pub entries: Vec<Entry>,
}

pub(in crate::view) struct ReplicaLog {
    pub node: i32,
    pub start: i64,
    pub end: i64,
    pub high_watermark: i64,
    pub batches: Vec<Batch<Bytes>>,
}

#[derive(Debug, Clone, Copy)]
pub(in crate::view) struct Entry {
    pub offset: i64,
    pub leader_epoch: i32,
    /// `None` for a transaction marker or a raw client's record.
    pub send: Option<usize>,
    pub mark: Option<RecordMark>,
    /// The event in which it was appended, if it has a send.
    appended: u64,
}

/// A record's offset, key and value.
pub(in crate::view) type Decoded = (i64, Option<Bytes>, Option<Bytes>);

/// The records of a batch. Empty for a control batch, or one that cannot be read.
pub(in crate::view) fn decode(batch: &Batch<Bytes>) -> Vec<Decoded> {
    let bytes = batch.unpacked_records(DECOMPRESSED_BYTES_MAX).ok().filter(|_| !batch.is_control_batch());
    let Some(bytes) = bytes else { return Vec::new() };
    let records = batch.records_in(&bytes).map_while(Result::ok);
    let copy = Bytes::copy_from_slice;
    records.map(|record| (record.offset, record.key.map(copy), record.value.map(copy))).collect()
}

impl Metadata {
    /// `None` if the partition does not exist.
    pub fn read(lab: &Lab, history: &History, name: &TopicPartition) -> Option<Metadata> {
        let images = servers(lab).filter_map(|(_, server)| Some((server.metadata()?, server.config())));
        let newest = images.max_by_key(|(image, _)| image.end_offset);
        let registration = newest.and_then(|(image, _)| image.topic(&name.topic)?.partitions.get(&name.partition));
        // While every node is down or still replaying the metadata log, earlier events are more recent.
        let known = history.partitions.get(name);
        let candidates =
            known.and_then(|known| known.leadership.clone()).into_iter().chain(registration.map(leadership));
        let mut leadership = candidates.max_by_key(|leadership| leadership.partition_epoch)?;
        leadership.isr.sort_unstable();
        leadership.elr.sort_unstable();
        let replicas = match registration {
            Some(registration) => registration.replicas.clone(),
            None => known?.replicas.keys().copied().collect(),
        };
        let min_isr = newest.map_or(1, |(image, config)| {
            image.topic_configs(&name.topic, config).get(topic_key!("min.insync.replicas" as i32))
        });
        let last_known_elr = registration.map(|registration| registration.last_known_elr.clone()).unwrap_or_default();
        Some(Metadata { leadership, replicas, last_known_elr, min_isr: usize::try_from(min_isr).unwrap_or(1) })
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

impl ReplicaLog {
    fn read(lab: &Lab, history: &PartitionHistory, name: &TopicPartition, node: i32) -> Option<ReplicaLog> {
        let (_, server) = servers(lab).find(|(id, _)| *id == node)?;
        let segments = segments(server, &name.topic, name.partition);
        let first = segments.first().map_or(0, |(base_offset, _)| *base_offset);
        let last = segments.last().map_or(0, |(base_offset, _)| *base_offset);
        let batches = segments.into_iter().flat_map(|(_, bytes)| Batches::new(bytes).map_while(Result::ok));
        let mut batches: Vec<_> = batches.collect();
        let end = batches.last().map_or(last, Batch::next_offset).max(first);
        // A crashed server still has its last state. One that has shut down or is starting has none.
        let open = server.partition_ends(&name.topic, name.partition).filter(|ends| ends.active_segment.is_some());
        let (start, high_watermark) = match open {
            Some(ends) => (ends.log_start_offset, ends.high_watermark),
            None => history.replicas.get(&node).copied().unwrap_or_default(),
        };
        let start = start.clamp(first, end);
        batches.retain(|batch| batch.next_offset() > start);
        Some(ReplicaLog { node, start, end, high_watermark: high_watermark.clamp(start, end), batches })
    }

    pub fn batch_at(&self, offset: i64) -> Option<&Batch<Bytes>> {
        let batch = self.batches.get(self.batches.partition_point(|batch| batch.next_offset() <= offset))?;
        (offset >= batch.base_offset().max(self.start)).then_some(batch)
    }

    pub fn records(&self) -> impl Iterator<Item = Decoded> {
        self.batches.iter().flat_map(decode).filter(|(offset, ..)| *offset >= self.start)
    }

    /// One for each offset, with the marks that come from transactions.
    fn entries(&self, history: &PartitionHistory) -> Vec<Entry> {
        let mut entries = Vec::new();
        // By producer id: whether its next marker is a commit.
        let mut commits = BTreeMap::new();
        for batch in self.batches.iter().rev() {
            let mark = if batch.is_control_batch() {
                let is_commit = EndTransactionMarker::of(batch).is_some_and(|marker| marker.committed);
                commits.insert(batch.producer_id(), is_commit);
                Some(if is_commit { RecordMark::CommitMarker } else { RecordMark::AbortMarker })
            } else {
                match commits.get(&batch.producer_id()) {
                    None if batch.is_transactional() => Some(RecordMark::Open),
                    Some(false) if batch.is_transactional() => Some(RecordMark::Aborted),
                    _ => None,
                }
            };
            let (base_offset, leader_epoch) = (batch.base_offset(), batch.partition_leader_epoch());
            let append = history.append_at(leader_epoch, base_offset).filter(|_| !batch.is_control_batch());
            entries.extend((base_offset.max(self.start)..batch.next_offset()).rev().map(|offset| {
                let send = append.and_then(|(append, first)| append.sends.get(first + (offset - base_offset) as usize));
                let appended = append.map_or(0, |(append, _)| append.event);
                Entry { offset, leader_epoch, send: send.copied(), mark, appended }
            }));
        }
        entries.reverse();
        entries
    }

    /// The first offset of the oldest transaction that has no marker below the high watermark.
    pub fn last_stable_offset(&self) -> i64 {
        let mut open = BTreeMap::new();
        let replicated = self.batches.iter().take_while(|batch| batch.base_offset() < self.high_watermark);
        for batch in replicated.filter(|batch| batch.is_transactional()) {
            if batch.is_control_batch() {
                open.remove(&batch.producer_id());
            } else {
                open.entry(batch.producer_id()).or_insert(batch.base_offset());
            }
        }
        open.into_values().min().unwrap_or(self.high_watermark).max(self.start)
    }
}

impl PartitionLog {
    /// The reference log is the leader's. Without a leader it is the last leader's, or the longest if that one has lost
    /// data.
    fn read(lab: &Lab, history: &History, name: &TopicPartition) -> Option<PartitionLog> {
        let (metadata, history) = (Metadata::read(lab, history, name)?, history.partitions.get(name)?);
        let replicas = metadata.replicas.iter().filter_map(|node| ReplicaLog::read(lab, history, name, *node));
        let replicas: Vec<_> = replicas.collect();
        let (current, last) = (&metadata.leadership, history.last_leader);
        let elected = current.leader.filter(|_| last.is_none_or(|last| last.epoch < current.leader_epoch));
        let leader = elected.or(last.filter(|last| !last.lost_data).map(|last| last.node));
        let of_leader = replicas.iter().position(|replica| Some(replica.node) == leader);
        let longest = || replicas.iter().enumerate().max_by_key(|(_, replica)| replica.end).map(|(index, _)| index);
        let reference = of_leader.or_else(longest)?;
        let entries = replicas.get(reference)?.entries(history);
        Some(PartitionLog { metadata, replicas, reference, is_undecided: of_leader.is_none(), entries })
    }

    pub fn reference(&self) -> &ReplicaLog {
        &self.replicas[self.reference]
    }

    /// The entry of the reference log, if it has this offset from the leader of this epoch.
    pub fn entry(&self, leader_epoch: i32, offset: i64) -> Option<&Entry> {
        self.entry_at(offset).filter(|entry| entry.leader_epoch == leader_epoch)
    }

    pub fn entry_at(&self, offset: i64) -> Option<&Entry> {
        self.entries.get(self.entries.binary_search_by_key(&offset, |entry| entry.offset).ok()?)
    }
}

impl Logs {
    pub fn read(lab: &Lab, history: &History) -> Logs {
        let read = |name: &TopicPartition| Some((name.clone(), PartitionLog::read(lab, history, name)?));
        let mut logs = Logs { partitions: history.partitions.keys().filter_map(read).collect(), presence: Vec::new() };
        logs.presence = logs.find_sends(history);
        logs.mark_duplicates(history);
        logs.mark_reordered_and_written(history);
        logs
    }

    fn find_sends(&self, history: &History) -> Vec<Presence> {
        let mut presence = vec![Presence::Absent; history.sends.len()];
        let mut found = |entry: &Entry| {
            if let Some(presence @ Presence::Absent) = entry.send.and_then(|send| presence.get_mut(send)) {
                *presence = Presence::InLog(entry.offset);
            }
        };
        for (name, log) in &self.partitions {
            log.entries.iter().for_each(&mut found);
            if let Some(history) = history.partitions.get(name).filter(|_| log.is_undecided) {
                log.replicas.iter().flat_map(|replica| replica.entries(history)).for_each(|entry| found(&entry));
            }
        }
        for (presence, send) in presence.iter_mut().zip(&history.sends) {
            if *presence != Presence::Absent {
                continue;
            }
            let log = send.partition.as_ref().and_then(|partition| self.partitions.get(partition));
            if log.zip(send.offset).is_some_and(|(log, offset)| offset < log.reference().start) {
                *presence = Presence::Deleted;
            } else if send.state == SendState::Acknowledged && !send.in_network {
                *presence = Presence::Lost;
            }
        }
        presence
    }

    /// A record is a duplicate if its topic has an earlier copy, not counting open and aborted transactions.
    fn mark_duplicates(&mut self, history: &History) {
        let original = |entry: &Entry| Some(history.sends.get(entry.send.filter(|_| entry.mark.is_none())?)?.original);
        let mut first = vec![(u64::MAX, i64::MAX); history.sends.len()];
        for entry in self.partitions.values().flat_map(|log| &log.entries) {
            if let Some(first) = original(entry).and_then(|original| first.get_mut(original)) {
                *first = (entry.appended, entry.offset).min(*first);
            }
        }
        for entry in self.partitions.values_mut().flat_map(|log| &mut log.entries) {
            let first = original(entry).and_then(|original| first.get(original));
            if first.is_some_and(|first| *first < (entry.appended, entry.offset)) {
                entry.mark = Some(RecordMark::Duplicate);
            }
        }
    }

    fn mark_reordered_and_written(&mut self, history: &History) {
        for log in self.partitions.values_mut() {
            // By client: its latest send so far in this log.
            let mut latest = vec![0; history.clients.len()];
            for entry in &mut log.entries {
                let Some((id, send)) = entry.send.and_then(|id| Some((id, history.sends.get(id)?))) else { continue };
                let Some(latest) = latest.get_mut(send.client) else { continue };
                let reordered = (id < *latest).then_some(RecordMark::Reordered);
                let written = (send.state == SendState::Failed).then_some(RecordMark::Written);
                entry.mark = entry.mark.or(written).or(reordered);
                *latest = id.max(*latest);
            }
        }
    }

    /// The entries of all reference logs, by partition and offset.
    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.partitions.values().flat_map(|log| &log.entries)
    }

    pub fn is_lost(&self, send: usize) -> bool {
        self.presence.get(send) == Some(&Presence::Lost)
    }

    pub fn is_in_log(&self, send: usize) -> bool {
        matches!(self.presence.get(send), Some(Presence::InLog(_)))
    }

    /// The entries of any replica. Those that the reference log lacks are lost or diverged.
    pub fn entries_of(&self, log: &PartitionLog, replica: &ReplicaLog, history: &PartitionHistory) -> Vec<Entry> {
        let mut entries = replica.entries(history);
        for entry in &mut entries {
            entry.mark = match log.entry(entry.leader_epoch, entry.offset) {
                Some(same) => same.mark,
                None if log.is_undecided || entry.offset < log.reference().start => entry.mark,
                None if entry.send.is_some_and(|send| self.is_lost(send)) => Some(RecordMark::Lost),
                None => Some(RecordMark::Diverged),
            };
        }
        entries
    }
}
