//! One replica's log as it is on its disk. In a summarized history (a long live run), only the log's end is read.
//!
//! A [`LogEntry`] describes one offset. Its *mark* says what is special about it, for example that its transaction was
//! aborted. A transaction's *marker* is something else: the control record that commits or aborts the transaction.

use std::ops::Range;

use bytes::Bytes;

use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::presentation::history::accumulated::{PartitionHistory, ReplicaHistory};
use crate::presentation::history::state::{batches_from, segments, servers};
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::TopicPartition;
use crate::protocol::record::{Batch, EndTransactionMarker, Record};
use crate::simulator::sim::ProcessState;

/// The most that one batch is decompressed to.
const DECOMPRESSED_BYTES_MAX: usize = 64 << 20;

pub(crate) struct ReplicaLog {
    pub node: i32,
    pub start: i64,
    pub end: i64,
    pub high_watermark: i64,
    /// The first offset that was read. It is `start` unless the history is summarized.
    pub read_from: i64,
    /// The batches from `read_from` on.
    pub batches: Vec<Batch<Bytes>>,
    /// Whether this is the leader's log up to some offset, and was therefore not read from its own disk.
    pub(super) is_prefix: bool,
    history: ReplicaHistory,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct LogEntry {
    pub offset: i64,
    /// The epoch of the leader that wrote the record, or −1 for a compacted offset that the replica never had.
    pub leader_epoch: i32,
    /// The id of the producer's `send` call that made the record. A transaction marker and a compacted offset have
    /// none, and neither has a record whose send the history does not have.
    pub send: Option<usize>,
    pub mark: Option<RecordStatus>,
}

pub(crate) struct DecodedRecord {
    pub offset: i64,
    pub key: Option<Bytes>,
    pub value: Option<Bytes>,
}

/// Visits the records of a batch, unless it is a control batch or cannot be read.
pub(crate) fn visit_records(batch: &Batch<Bytes>, visit: &mut dyn FnMut(Record<'_>)) {
    if !batch.is_control_batch()
        && let Ok(bytes) = batch.decompressed_records(DECOMPRESSED_BYTES_MAX)
    {
        batch.records_in(&bytes).map_while(Result::ok).for_each(visit);
    }
}

/// The records that [`visit_records`] visits.
pub(crate) fn decode(batch: &Batch<Bytes>) -> Vec<DecodedRecord> {
    let mut records = Vec::new();
    let copy = Bytes::copy_from_slice;
    visit_records(batch, &mut |record| {
        records.push(DecodedRecord { offset: record.offset, key: record.key.map(copy), value: record.value.map(copy) })
    });
    records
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

/// The mark that a batch's records get from their transaction.
///
/// The caller passes the batches from the newest to the oldest. `next_markers` tells for each producer id whether its
/// next marker is a commit, and is updated if this batch is a marker.
fn transaction_mark(batch: &Batch<Bytes>, next_markers: &mut BTreeMap<i64, bool>) -> Option<RecordStatus> {
    if batch.is_control_batch() {
        let is_commit = EndTransactionMarker::of(batch).is_some_and(|marker| marker.committed);
        next_markers.insert(batch.producer_id(), is_commit);
        return Some(if is_commit { RecordStatus::CommitMarker } else { RecordStatus::AbortMarker });
    }
    if !batch.is_transactional() {
        return None;
    }

    let Some(&is_committed) = next_markers.get(&batch.producer_id()) else { return Some(RecordStatus::Open) };
    if is_committed { None } else { Some(RecordStatus::Aborted) }
}

impl ReplicaLog {
    /// Reads the log of the broker `node`, from the batch that has `offset` on.
    pub(crate) fn read(
        lab: &Lab,
        history: &PartitionHistory,
        name: &TopicPartition,
        node: i32,
        offset: i64,
    ) -> Option<ReplicaLog> {
        let (_, server) = servers(lab).find(|(id, _)| *id == node)?;
        let history = history.replicas.get(&node).cloned().unwrap_or_default();
        let segments = segments(server, &name.topic, name.partition);
        let first_segment_base = segments.first().map_or(0, |segment| segment.base_offset);
        let last_segment_base = segments.last().map_or(0, |segment| segment.base_offset);
        let mut batches: Vec<_> = batches_from(&segments, offset).collect();
        // The last segment may be empty.
        let end = batches
            .last()
            .map_or(last_segment_base, Batch::next_offset)
            .max(last_segment_base);

        // A crashed server still has its last state. One that has shut down or is starting has no open log, so the
        // offsets that it last reported are used.
        let ends_of_open_log = server
            .partition_ends(&name.topic, name.partition)
            .filter(|ends| ends.active_segment.is_some());
        let (reported_start, high_watermark) = match ends_of_open_log {
            Some(ends) => (ends.log_start_offset, ends.high_watermark),
            None => (history.start, history.high_watermark),
        };

        // The reported offsets may be out of date, so they are limited to what the disk has.
        let start = reported_start.clamp(first_segment_base, end);
        let wanted = offset.clamp(start, end);
        batches.retain(|batch| batch.next_offset() > wanted);
        // Reading begins with the whole batch that has the wanted offset.
        let read_from = batches
            .first()
            .map_or(wanted, |batch| batch.base_offset().clamp(start, wanted));
        let high_watermark = high_watermark.clamp(start, end);

        Some(ReplicaLog { node, start, end, high_watermark, read_from, batches, is_prefix: false, history })
    }

    /// Visits the records that a `read_committed` consumer gets from a running leader.
    pub(crate) fn visit_committed_records(
        lab: &Lab,
        name: &TopicPartition,
        node: i32,
        visit: &mut dyn FnMut(Record<'_>),
    ) -> Option<()> {
        let history = PartitionHistory::default();
        let log = ReplicaLog::read(lab, &history, name, node, 0)?;
        let entries = log.entries(&history);
        let end = log.last_stable_offset();

        // Below the last stable offset, the only mark that a record can have is that of an aborted transaction.
        let is_aborted = |offset: i64| {
            let entry = entries.get((offset - log.read_from) as usize);
            entry.is_some_and(|entry| entry.mark.is_some())
        };

        for batch in &log.batches {
            visit_records(batch, &mut |record| {
                if (log.start..end).contains(&record.offset) && !is_aborted(record.offset) {
                    visit(record);
                }
            });
        }
        Some(())
    }

    /// The log of the running follower `node`, made from this leader's log without reading the follower's disk. Returns
    /// `None` unless the follower's log is a prefix of this one.
    pub(super) fn prefix_on(
        &self,
        lab: &Lab,
        history: &PartitionHistory,
        name: &TopicPartition,
        node: i32,
    ) -> Option<ReplicaLog> {
        let process = *lab.servers().get(&node)?;
        if lab.world().state(process) != ProcessState::Running {
            return None;
        }
        let server = lab.world().machine(process)?.as_server()?;
        let ends = server.partition_ends(&name.topic, name.partition)?;

        let start = ends.log_start_offset;
        let end = ends.log_end_offset;
        let follower = history.replicas.get(&node)?;
        let is_prefix = ends.active_segment.is_some()
            && !history.is_compacted
            && start == self.start
            && (self.read_from..=self.end).contains(&end)
            && follower.agrees_with(&self.history, end);
        if !is_prefix {
            return None;
        }

        Some(ReplicaLog {
            node,
            start,
            end,
            high_watermark: ends.high_watermark.clamp(start, end),
            read_from: self.read_from,
            batches: self.batches[..self.batches.partition_point(|batch| batch.next_offset() <= end)].to_vec(),
            is_prefix: true,
            history: follower.clone(),
        })
    }

    pub(crate) fn batch_at(&self, offset: i64) -> Option<&Batch<Bytes>> {
        let batch = self
            .batches
            .get(self.batches.partition_point(|batch| batch.next_offset() <= offset))?;
        (offset >= batch.base_offset().max(self.start)).then_some(batch)
    }

    pub(crate) fn records(&self) -> impl Iterator<Item = DecodedRecord> {
        self.batches
            .iter()
            .flat_map(decode)
            .filter(|record| record.offset >= self.start)
    }

    /// The offsets that the log has, or has had and deleted, from the leader of this epoch.
    pub(super) fn ranges_of(&self, leader_epoch: i32) -> impl Iterator<Item = Range<i64>> {
        self.history.ranges_of(leader_epoch, self.end)
    }

    /// Whether the log has, or has had and deleted, what the leader of this epoch wrote at this offset.
    pub(super) fn has_had(&self, leader_epoch: i32, offset: i64) -> bool {
        self.ranges_of(leader_epoch).any(|range| range.contains(&offset))
    }

    /// An entry for each offset that was read, with the marks that come from transactions and compaction.
    pub(crate) fn entries(&self, history: &PartitionHistory) -> Vec<LogEntry> {
        let compacted = |offset| LogEntry {
            offset,
            leader_epoch: self.history.epoch_at(offset).unwrap_or(-1),
            send: None,
            mark: Some(RecordStatus::Compacted),
        };

        // The log is read backwards, so that a transaction's marker comes before its records.
        let mut entries = Vec::new();
        // Every offset from `listed_from` on has its entry. The offsets between two batches were compacted.
        let mut listed_from = self.end;
        let mut next_markers = BTreeMap::new();
        for batch in self.batches.iter().rev() {
            entries.extend((batch.next_offset()..listed_from).rev().map(compacted));
            let mark = transaction_mark(batch, &mut next_markers);

            let leader_epoch = batch.partition_leader_epoch();
            let remaining = remaining_offsets(batch);
            listed_from = batch.base_offset().max(self.read_from);
            for offset in (listed_from..batch.next_offset()).rev() {
                let is_removed = remaining
                    .as_ref()
                    .is_some_and(|remaining| remaining.binary_search(&offset).is_err());
                if is_removed {
                    entries.push(compacted(offset));
                } else {
                    let send = if batch.is_control_batch() { None } else { history.send_at(leader_epoch, offset) };
                    entries.push(LogEntry { offset, leader_epoch, send, mark });
                }
            }
        }

        entries.extend((self.read_from..listed_from).rev().map(compacted));
        entries.reverse();
        entries
    }

    /// How many records the log has before `read_from`, without transaction markers.
    ///
    /// Usually that follows from the offsets. Only the closed segments of a compacted log have gaps, so their records
    /// are counted batch by batch.
    pub(super) fn unread_records(&self, lab: &Lab, history: &PartitionHistory, name: &TopicPartition) -> usize {
        let mut gapless_from = self.start;
        let mut records_before = 0;
        if history.is_compacted
            && self.start < self.read_from
            && let Some((_, server)) = servers(lab).find(|(id, _)| *id == self.node)
        {
            let segments = segments(server, &name.topic, name.partition);
            // The last segment is the active one, which is never compacted.
            let active_base = segments.last().map_or(0, |active| active.base_offset);
            let closed = &segments[..segments.len().saturating_sub(1)];
            gapless_from = active_base.clamp(self.start, self.read_from);
            for batch in batches_from(closed, self.start).take_while(|batch| batch.base_offset() < gapless_from) {
                records_before += self.undeleted_records(&batch);
            }
        }

        // From `gapless_from` on, every offset has a record or a marker.
        let gapless_offsets = (self.read_from - gapless_from) as usize;
        (records_before + gapless_offsets).saturating_sub(self.markers(history, gapless_from..self.read_from))
    }

    /// How many records a batch has at or after the log's start. A transaction marker is not a record.
    fn undeleted_records(&self, batch: &Batch<Bytes>) -> usize {
        if batch.is_control_batch() {
            return 0;
        }
        if batch.base_offset() >= self.start {
            return usize::try_from(batch.record_count()).unwrap_or(0);
        }
        decode(batch)
            .iter()
            .filter(|record| record.offset >= self.start)
            .count()
    }

    /// How many transaction markers the log has, or has had and deleted, at these offsets.
    pub(super) fn markers(&self, history: &PartitionHistory, Range { start, end }: Range<i64>) -> usize {
        let counts = history.offsets_by_epoch.iter().flat_map(|(epoch, offsets)| {
            self.ranges_of(*epoch)
                .map(move |range| offsets.markers.count(range.start.max(start)..range.end.min(end)))
        });
        counts.sum()
    }

    /// The first offset of the oldest transaction that has no marker below the high watermark, among the batches read.
    pub(crate) fn last_stable_offset(&self) -> i64 {
        let mut open = BTreeMap::new();
        let replicated = self
            .batches
            .iter()
            .take_while(|batch| batch.base_offset() < self.high_watermark);
        for batch in replicated.filter(|batch| batch.is_transactional()) {
            if batch.is_control_batch() {
                open.remove(&batch.producer_id());
            } else {
                open.entry(batch.producer_id()).or_insert(batch.base_offset());
            }
        }

        open.into_values()
            .min()
            .unwrap_or(self.high_watermark)
            .max(self.start)
    }
}
