//! The partitions of a scene: one row of cells for each replica, under shared columns.

use std::ops::Range;

use bytes::Bytes;

use super::elision::{Interest, elide, narrower, shared_mark};
use super::tools::DrawnTool;
use super::types::{
    BatchView, Column, PartitionView, PositionView, ReassignmentView, RecordView, ReplicaView, SceneOptions,
};
use super::{TopicFilter, shares};
use crate::experiment::{Detail, Presentation};
use crate::history::accumulated::PartitionHistory;
use crate::history::observer::Observer;
use crate::history::observer::logs::{Decoded, Entry, PartitionLog, ReplicaLog, decode};
use crate::history::run::Snapshot;
use crate::history::state::servers;
use crate::history::status::RecordMark;
use crate::node::TopicPartition;
use crate::ordered::BTreeMap;
use crate::record::payload::{display_text, value_text};
use crate::record::{Batch, add_to_sequence};
use crate::view::files::narration::{directory, flushed_offset};

/// The decoded records of each batch that has a cell, by leader epoch and base offset. Replicas share them.
type DecodedBatches = BTreeMap<(i32, i64), Vec<Decoded>>;

/// The names of all partitions, in the order of their indices in a scene. The story's partitions come first.
pub(super) fn names(snapshot: &Snapshot<'_>) -> Vec<TopicPartition> {
    let shown = snapshot.story.partitions.iter();
    let mut names: Vec<_> = shown
        .map(|shown| TopicPartition { topic: shown.topic.clone(), partition: shown.partition })
        .collect();
    for name in snapshot.history.partitions.keys() {
        if !names.contains(name) {
            names.push(name.clone());
        }
    }
    names
}

/// What the partitions of a scene are made from.
pub(super) struct Partitions<'a, 'b> {
    pub observer: &'a Observer<'b>,
    pub presentation: &'a Presentation,
    /// The clients that are drawn.
    pub clients: &'a [usize],
    pub tools: &'a [DrawnTool<'b>],
    pub options: &'a SceneOptions,
}

impl Partitions<'_, '_> {
    /// The partitions of the drawn topics.
    pub fn all(&self, names: &[TopicPartition], is_drawn: TopicFilter<'_>) -> Vec<PartitionView> {
        let mut positions = if self.presentation.shows(Detail::Positions) { self.positions() } else { BTreeMap::new() };
        let missed = self.observer.missed_offsets(self.clients);

        let mut views = Vec::new();
        for (index, name) in names.iter().enumerate().filter(|(_, name)| is_drawn(&name.topic)) {
            let missed = missed.get(name).map_or(&[][..], Vec::as_slice);
            views.extend(self.view(index, name, positions.remove(name).unwrap_or_default(), missed));
        }
        views
    }

    /// The positions of the drawn consumers and tools in each partition.
    fn positions(&self) -> BTreeMap<TopicPartition, Vec<PositionView>> {
        let mut positions: BTreeMap<TopicPartition, Vec<PositionView>> = BTreeMap::new();
        for client in self.clients {
            for (partition, offset) in self.observer.positions(*client) {
                let client = self.observer.snapshot.lab.experiment().clients[*client].name.clone();
                positions
                    .entry(partition)
                    .or_default()
                    .push(PositionView { client, offset });
            }
        }

        for DrawnTool { name, consumer, .. } in self.tools {
            for (partition, offset) in consumer.iter().flat_map(|consumer| &consumer.positions) {
                let position = offset.map(|offset| PositionView { client: name.clone(), offset });
                positions.entry(partition.clone()).or_default().extend(position);
            }
        }
        positions
    }

    fn view(
        &self,
        index: usize,
        name: &TopicPartition,
        positions: Vec<PositionView>,
        missed: &[Range<i64>],
    ) -> Option<PartitionView> {
        let Partitions { observer, options, .. } = *self;
        let logs = observer.logs();
        let history = observer.history.partitions.get(name)?;
        let log = logs.partitions.get(name)?;
        let entries_of =
            |replica| if options.without_cells { Vec::new() } else { log.entries_of(logs, replica, history) };
        let entries: Vec<_> = log.replicas.iter().map(entries_of).collect();
        let last_stable_offset = last_stable_offset(observer, name, log, history);
        let high_watermark = log.reference().high_watermark;
        let shares = shares::of_partition(observer, name, high_watermark);

        // The offsets at which a column should start, with the most important first.
        let mut boundaries = vec![high_watermark];
        boundaries.extend(last_stable_offset);
        boundaries.extend(self.committed_offsets(name));
        boundaries.extend(positions.iter().map(|position| position.offset));
        boundaries.extend(shares::notable_offsets(&shares).take(options.columns));
        for replica in &log.replicas {
            boundaries.extend([replica.high_watermark, replica.end, replica.start]);
        }

        let opened = options
            .around
            .filter(|around| around.partition == index)
            .map(|around| around.offset);
        let mut interest = Interest { opened, runs: Vec::new(), first_cell: log.shown_from, boundaries };
        add_runs(&mut interest, &entries, missed);

        let starts = log.replicas.iter().map(|replica| replica.start);
        let start = starts.chain(missed.iter().map(|offsets| offsets.start)).min()?;
        let end = log.replicas.iter().map(|replica| replica.end).max()?;
        let elide_to = |width| columns(start..end, width, &interest);
        let columns = if options.without_cells { Vec::new() } else { elide_to(options.columns) };

        let mut decoded = DecodedBatches::new();
        let replicas = log.replicas.iter().zip(&entries);
        let mut replicas: Vec<_> = replicas
            .map(|(log, entries)| replica(name, log, history, entries, &columns, &mut decoded))
            .collect();
        let reference = replicas
            .iter_mut()
            .find(|replica| replica.node == log.reference().node);
        if let Some(reference) = reference {
            self.mark_missed(name, reference, &columns, missed);
        }
        if self.presentation.shows(Detail::FlushedOffsets) {
            for view in &mut replicas {
                let directory = directory(observer, name, Some(view.node));
                view.flushed_offset = directory.as_ref().and_then(flushed_offset);
            }
        }

        let leadership = log.metadata.leadership.clone();
        let adding = log.metadata.adding.clone();
        let removing = log.metadata.removing.clone();
        Some(PartitionView {
            index,
            topic: name.topic.clone(),
            partition: name.partition,
            leader: leadership.leader,
            leader_epoch: leadership.leader_epoch,
            isr: leadership.isr,
            elr: if self.presentation.shows(Detail::Elr) { leadership.elr } else { Vec::new() },
            min_isr: log.metadata.min_isr,
            reassignment: (!adding.is_empty() || !removing.is_empty()).then_some(ReassignmentView { adding, removing }),
            columns: columns
                .iter()
                .map(|column| Column { from: column.start, to: column.end })
                .collect(),
            last_stable_offset,
            replicas,
            shares,
            positions,
            rejection: if self.presentation.shows(Detail::SequenceNumbers) { history.rejection } else { None },
            narrower: if options.is_narrowable { narrower(&columns, elide_to) } else { None },
        })
    }

    /// The offset that each group has committed in a partition.
    fn committed_offsets(&self, name: &TopicPartition) -> impl Iterator<Item = i64> {
        let offsets = self.observer.groups().iter().flat_map(|group| &group.offsets);
        offsets
            .filter(move |offset| offset.partition == *name)
            .filter_map(|offset| offset.committed)
    }

    /// Marks the columns that consumers have missed. The log no longer has those records, so their texts are those of
    /// their sends.
    fn mark_missed(&self, name: &TopicPartition, log: &mut ReplicaView, columns: &[Range<i64>], missed: &[Range<i64>]) {
        let is_missed = |column: &Range<i64>| {
            missed
                .iter()
                .any(|range| range.start <= column.start && column.end <= range.end)
        };
        for (index, column) in columns.iter().enumerate().filter(|(_, column)| is_missed(column)) {
            if column.end - column.start > 1 {
                log.gap_marks[index] = Some(RecordMark::Missed);
                continue;
            }

            let send = self.observer.history.send_in_replica(name, log.node, column.start);
            log.cells[index] = Some(RecordView {
                record: send.map(|send| send.id),
                key: send.and_then(|send| send.key.as_deref()).map(display_text),
                value: send.and_then(|send| send.value.as_deref()).map(value_text),
                partition: Some(name.clone()),
                offset: Some(column.start),
                mark: Some(RecordMark::Missed),
                batch: None,
            });
        }
    }
}

/// Adds the runs of marked records in each replica's entries, and the ranges that consumers have missed.
fn add_runs(interest: &mut Interest, replicas: &[Vec<Entry>], missed: &[Range<i64>]) {
    for entries in replicas {
        // Offsets that compaction has removed are left out, so that the cells go to the records that remain.
        let kept = entries
            .iter()
            .filter(|entry| entry.mark != Some(RecordMark::Compacted));
        interest.add_marks(kept.map(|entry| (entry.offset, entry.mark)));
    }
    for offsets in missed {
        interest.runs.push((offsets.clone(), RecordMark::Missed));
    }
}

/// The last stable offset of a partition, if its log has transactional data.
fn last_stable_offset(
    observer: &Observer<'_>,
    name: &TopicPartition,
    log: &PartitionLog,
    history: &PartitionHistory,
) -> Option<i64> {
    let log = log.reference();
    let is_transactional = log.batches.iter().any(Batch::is_transactional);
    let in_batches = is_transactional.then(|| log.last_stable_offset());
    // The whole log was read.
    if log.read_from == log.start {
        return in_batches;
    }

    // A transaction that began before the batches that were read is only in the broker's state.
    let server = servers(observer.snapshot.lab).find(|(node, _)| *node == log.node);
    let Some(known) = server.and_then(|(_, server)| server.partition_transactions(&name.topic, name.partition)) else {
        return in_batches;
    };
    let has_markers = history.epochs.values().any(|offsets| !offsets.markers.is_empty());
    (has_markers || !known.open.is_empty()).then_some(known.last_stable_offset)
}

/// Splits a log into columns. The offsets that were not read, which are those before `interest.first_cell`, form one
/// gap. If a boundary lies among them, they form two gaps that meet at that boundary.
fn columns(all: Range<i64>, width: usize, interest: &Interest) -> Vec<Range<i64>> {
    // Each of the two gaps must have at least two offsets, because a single offset is a cell.
    let inside = all.start + 2..interest.first_cell.min(all.end) - 1;
    let Some(&boundary) = interest.boundaries.iter().find(|boundary| inside.contains(boundary)) else {
        return elide(all, width, interest);
    };
    std::iter::once(all.start..boundary)
        .chain(elide(boundary..all.end, width.saturating_sub(1), interest))
        .collect()
}

fn replica(
    name: &TopicPartition,
    log: &ReplicaLog,
    history: &PartitionHistory,
    entries: &[Entry],
    columns: &[Range<i64>],
    decoded: &mut DecodedBatches,
) -> ReplicaView {
    let mut cells = Vec::new();
    let mut gap_marks = Vec::new();
    for column in columns {
        let index = |offset| entries.partition_point(|entry| entry.offset < offset);
        let entries = &entries[index(column.start)..index(column.end)];
        let is_gap = column.end - column.start > 1;
        if is_gap {
            let is_read = column.start.max(log.start) >= log.read_from;
            cells.push(None);
            gap_marks.push(if is_read { shared_mark(entries.iter().map(|entry| entry.mark)) } else { None });
        } else {
            cells.push(entries.first().and_then(|entry| cell(name, entry, log, decoded)));
            gap_marks.push(None);
        }
    }

    let ReplicaLog { node, start: log_start, end: log_end, high_watermark, .. } = *log;
    let is_truncated = history
        .replicas
        .get(&node)
        .is_some_and(|replica| replica.is_truncated);
    ReplicaView { node, log_start, log_end, high_watermark, is_truncated, flushed_offset: None, cells, gap_marks }
}

fn cell(name: &TopicPartition, entry: &Entry, log: &ReplicaLog, decoded: &mut DecodedBatches) -> Option<RecordView> {
    let empty = RecordView {
        partition: Some(name.clone()),
        offset: Some(entry.offset),
        mark: entry.mark,
        ..RecordView::default()
    };
    if entry.mark == Some(RecordMark::Compacted) {
        return Some(empty);
    }

    let batch = log.batch_at(entry.offset)?;
    let records = decoded
        .entry((entry.leader_epoch, batch.base_offset()))
        .or_insert_with(|| decode(batch));
    let record = records.iter().find(|(offset, ..)| *offset == entry.offset);
    Some(RecordView {
        record: entry.send,
        key: record.and_then(|(_, key, _)| key.as_deref()).map(display_text),
        value: record.and_then(|(.., value)| value.as_deref()).map(value_text),
        batch: Some(batch_view(batch, entry)),
        ..empty
    })
}

/// Describes a batch for one of its records, whose entry is `entry`.
pub(in crate::view) fn batch_view(batch: &Batch<Bytes>, entry: &Entry) -> BatchView {
    BatchView {
        base_offset: batch.base_offset(),
        count: batch.record_count(),
        bytes: batch.size_in_bytes(),
        codec: batch.compression_type().name(),
        leader_epoch: entry.leader_epoch,
        producer_id: batch.producer_id(),
        producer_epoch: batch.producer_epoch(),
        sequence: match batch.base_sequence() {
            ..0 => -1,
            first => add_to_sequence(first, (entry.offset - batch.base_offset()) as i32),
        },
    }
}
