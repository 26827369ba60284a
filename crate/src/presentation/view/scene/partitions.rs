//! The partitions of a scene. A partition is drawn as a table, with a row for each replica.
//!
//! All rows of a partition share its *columns*. A column is a *cell*, which shows the record at one offset, or a *gap*,
//! which stands for several offsets. [`super::elision`] chooses the columns, from the offsets that this file lists as
//! interesting. Here are five columns of a partition whose follower lacks the last record:
//!
//! ```text
//! columns:    0    1..97   97   98   99
//! leader:     a     ...    x    y    z
//! follower:   a     ...    x    y
//! ```
//!
//! This file uses these terms:
//!
//! - The *reference log* is the replica that decides which records count as present. It is usually the leader's.
//! - A [`LogEntry`] is what is known about one offset of a replica, including its *mark*, such as lost or duplicate.
//! - A record is *missed* if it was deleted before a consumer that was reading the partition had received it.
//!
//! In a long live run, as in the playground, only the end of each log is read from the disk. The offsets before that
//! part get no cells.

use std::ops::Range;

use bytes::Bytes;

use super::elision::{Interest, elide, narrower, shared_mark};
use super::shares::ShareView;
use super::tools::DrawnTool;
use super::types::{
    BatchView, Column, PartitionView, PositionView, ReassignmentView, RecordView, ReplicaView, SceneOptions,
};
use super::{TopicFilter, shares};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::accumulated::PartitionHistory;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::logs::{
    CommittedPartition, DecodedRecord, LogEntry, PartitionLogs, ReplicaLog, decode,
};
use crate::presentation::history::run::RunSnapshot;
use crate::presentation::history::state::servers;
use crate::presentation::history::status::RecordStatus;
use crate::presentation::view::files::narration::{directory, flushed_offset};
use crate::protocol::node::TopicPartition;
use crate::protocol::record::payload::{display_text, value_text};
use crate::protocol::record::{Batch, add_to_sequence};
use crate::simulator::experiment::{Detail, Presentation};

/// The decoded records of each batch that has a cell, by leader epoch and base offset. Replicas share them.
type DecodedBatches = BTreeMap<(i32, i64), Vec<DecodedRecord>>;

/// The names of all partitions, in the order of their indices in a scene. The partitions that the sequence view lists
/// (`diagram.partitions`) come first, so that they have the same indices in both views.
pub(super) fn names(snapshot: &RunSnapshot<'_>) -> Vec<TopicPartition> {
    let listed = snapshot.diagram.partitions.iter();
    let mut names: Vec<_> = listed
        .map(|partition| TopicPartition { topic: partition.topic.clone(), partition: partition.partition })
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
    /// The indices of the clients that are drawn.
    pub clients: &'a [usize],
    /// The console tools that are drawn.
    pub tools: &'a [DrawnTool<'b>],
    pub options: &'a SceneOptions,
}

/// What is known about one partition.
struct Partition<'a> {
    /// The partition's index in [`names`].
    index: usize,
    name: &'a TopicPartition,
    log: &'a PartitionLogs,
    history: &'a PartitionHistory,
    /// The entries of each replica, in the order of `log.replicas`.
    entries: Vec<Vec<LogEntry>>,
    /// The offsets that the drawn consumers have missed.
    missed: &'a [Range<i64>],
}

impl Partitions<'_, '_> {
    /// The partitions of the drawn topics.
    pub(crate) fn all(&self, names: &[TopicPartition], is_drawn: TopicFilter<'_>) -> Vec<PartitionView> {
        let mut positions = if self.presentation.shows(Detail::Positions) { self.positions() } else { BTreeMap::new() };
        let missed_by_partition = self.observer.missed_offsets(self.clients);

        let mut views = Vec::new();
        for (index, name) in names.iter().enumerate().filter(|(_, name)| is_drawn(&name.topic)) {
            let missed = missed_by_partition.get(name).map_or(&[][..], Vec::as_slice);
            let Some(partition) = self.read(index, name, missed) else { continue };
            views.extend(self.view(&partition, positions.remove(name).unwrap_or_default()));
        }
        views
    }

    /// The offset that each drawn consumer and console tool reads next, in each partition.
    fn positions(&self) -> BTreeMap<TopicPartition, Vec<PositionView>> {
        let mut positions: BTreeMap<TopicPartition, Vec<PositionView>> = BTreeMap::new();
        for &index in self.clients {
            for (partition, offset) in self.observer.positions(index) {
                let client = self.observer.snapshot.lab.experiment().clients[index].name.clone();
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

    /// Looks up a partition, and lists the entries of its replicas. Returns `None` if it does not exist.
    fn read<'p>(&'p self, index: usize, name: &'p TopicPartition, missed: &'p [Range<i64>]) -> Option<Partition<'p>> {
        let logs = self.observer.logs();
        let history = self.observer.history.partitions.get(name)?;
        let log = logs.partitions.get(name)?;

        let entries_of =
            |replica| if self.options.without_cells { Vec::new() } else { log.entries_of(logs, replica, history) };
        let entries = log.replicas.iter().map(entries_of).collect();
        Some(Partition { index, name, log, history, entries, missed })
    }

    /// Chooses a partition's columns, and fills them for each replica. Returns `None` if it has no replica.
    fn view(&self, partition: &Partition<'_>, positions: Vec<PositionView>) -> Option<PartitionView> {
        let Partitions { observer, presentation, options, .. } = *self;
        let Partition { index, name, log, history, .. } = *partition;
        let last_stable_offset = partition.last_stable_offset(observer);
        let shares = shares::of_partition(observer, name, log.reference_replica().high_watermark);

        let offsets = partition.drawn_offsets()?;
        let boundaries = self.boundaries(partition, last_stable_offset, &positions, &shares);
        let interest = self.interest(partition, boundaries);
        let columns_for_width = |width| split_into_columns(offsets.clone(), width, &interest);
        let columns = if options.without_cells { Vec::new() } else { columns_for_width(options.columns) };

        let leadership = log.metadata.leadership.clone();
        Some(PartitionView {
            index,
            topic: name.topic.clone(),
            partition: name.partition,
            leader: leadership.leader,
            leader_epoch: leadership.leader_epoch,
            isr: leadership.isr,
            elr: if presentation.shows(Detail::Elr) { leadership.elr } else { Vec::new() },
            min_isr: log.metadata.min_isr,
            reassignment: reassignment(&log.metadata),
            columns: columns
                .iter()
                .map(|column| Column { from: column.start, to: column.end })
                .collect(),
            last_stable_offset,
            replicas: self.rows(partition, &columns),
            shares,
            positions,
            rejection: if presentation.shows(Detail::SequenceNumbers) { history.rejection } else { None },
            narrower: if options.is_narrowable { narrower(&columns, columns_for_width) } else { None },
        })
    }

    /// The offsets at which a column should start, with the most important first.
    fn boundaries(
        &self,
        partition: &Partition<'_>,
        last_stable_offset: Option<i64>,
        positions: &[PositionView],
        shares: &[ShareView],
    ) -> Vec<i64> {
        let mut boundaries = vec![partition.log.reference_replica().high_watermark];
        boundaries.extend(last_stable_offset);
        boundaries.extend(self.committed_offsets(partition.name));
        boundaries.extend(positions.iter().map(|position| position.offset));
        boundaries.extend(shares::notable_offsets(shares).take(self.options.columns));
        for replica in &partition.log.replicas {
            boundaries.extend([replica.high_watermark, replica.end, replica.start]);
        }
        boundaries
    }

    /// The offset that each group has committed in a partition.
    fn committed_offsets(&self, name: &TopicPartition) -> impl Iterator<Item = i64> {
        let offsets = self.observer.groups().iter().flat_map(|group| &group.offsets);
        offsets
            .filter(move |offset| offset.partition == *name)
            .filter_map(|offset| offset.committed)
    }

    /// The offsets that deserve a cell: a gap that the reader has opened, the boundaries, and the records with a mark.
    fn interest(&self, partition: &Partition<'_>, boundaries: Vec<i64>) -> Interest {
        let opened = match self.options.around {
            Some(around) if around.partition == partition.index => Some(around.offset),
            _ => None,
        };
        let mut interest = Interest { opened, runs: Vec::new(), first_cell: partition.log.shown_from, boundaries };

        for entries in &partition.entries {
            // Offsets that compaction has removed are left out, so that the cells go to the records that remain.
            let remaining = entries
                .iter()
                .filter(|entry| entry.mark != Some(RecordStatus::Compacted));
            interest.add_marks(remaining.map(|entry| (entry.offset, entry.mark)));
        }
        for offsets in partition.missed {
            interest.runs.push((offsets.clone(), RecordStatus::Missed));
        }
        interest
    }

    /// The row of each replica. Missed records are drawn only in the row of the reference log.
    fn rows(&self, partition: &Partition<'_>, columns: &[Range<i64>]) -> Vec<ReplicaView> {
        let mut decoded = DecodedBatches::new();
        let mut rows = Vec::new();
        for (replica, entries) in partition.log.replicas.iter().zip(&partition.entries) {
            rows.push(partition.row(replica, entries, columns, &mut decoded));
        }

        let reference_node = partition.log.reference_replica().node;
        if let Some(row) = rows.iter_mut().find(|row| row.node == reference_node) {
            self.mark_missed(partition, row, columns);
        }

        if self.presentation.shows(Detail::FlushedOffsets) {
            for row in &mut rows {
                let files = directory(self.observer, partition.name, Some(row.node));
                row.flushed_offset = files.as_ref().and_then(flushed_offset);
            }
        }
        rows
    }

    /// Marks the columns that consumers have missed. The log no longer has those records, so each cell takes its key
    /// and value from the history of the producer's send.
    fn mark_missed(&self, partition: &Partition<'_>, row: &mut ReplicaView, columns: &[Range<i64>]) {
        let Partition { name, missed, .. } = *partition;
        let is_missed = |column: &Range<i64>| {
            missed
                .iter()
                .any(|range| range.start <= column.start && column.end <= range.end)
        };
        for (index, column) in columns.iter().enumerate().filter(|(_, column)| is_missed(column)) {
            if is_gap(column) {
                row.gap_marks[index] = Some(RecordStatus::Missed);
                continue;
            }

            let send = self.observer.history.send_in_replica(name, row.node, column.start);
            row.cells[index] = Some(RecordView {
                record: send.map(|send| send.id),
                key: send.and_then(|send| send.key.as_deref()).map(display_text),
                value: send.and_then(|send| send.value.as_deref()).map(value_text),
                partition: Some(name.clone()),
                offset: Some(column.start),
                mark: Some(RecordStatus::Missed),
                batch: None,
            });
        }
    }
}

impl Partition<'_> {
    /// The offsets that the columns must cover: those of every replica, and the missed ones.
    fn drawn_offsets(&self) -> Option<Range<i64>> {
        let log_starts = self.log.replicas.iter().map(|replica| replica.start);
        let missed_starts = self.missed.iter().map(|offsets| offsets.start);
        let start = log_starts.chain(missed_starts).min()?;
        let end = self.log.replicas.iter().map(|replica| replica.end).max()?;
        Some(start..end)
    }

    /// The last stable offset, if the log has transactional data.
    fn last_stable_offset(&self, observer: &Observer<'_>) -> Option<i64> {
        let reference = self.log.reference_replica();
        let is_transactional = reference.batches.iter().any(Batch::is_transactional);
        let from_batches = is_transactional.then(|| reference.last_stable_offset());
        let is_wholly_read = reference.read_from == reference.start;
        if is_wholly_read {
            return from_batches;
        }

        // A transaction may have begun before the batches that were read. Only the broker's state has that one.
        let TopicPartition { topic, partition } = self.name;
        let broker = servers(observer.snapshot.lab).find(|(node, _)| *node == reference.node);
        let Some(transactions) = broker.and_then(|(_, server)| server.partition_transactions(topic, *partition)) else {
            return from_batches;
        };
        let has_markers = self
            .history
            .offsets_by_epoch
            .values()
            .any(|offsets| !offsets.markers.is_empty());
        (has_markers || !transactions.open.is_empty()).then_some(transactions.last_stable_offset)
    }

    /// The row of one replica, whose entries are `entries`. It has a cell or a gap's mark for each column. `decoded`
    /// caches the records of the batches.
    fn row(
        &self,
        replica: &ReplicaLog,
        entries: &[LogEntry],
        columns: &[Range<i64>],
        decoded: &mut DecodedBatches,
    ) -> ReplicaView {
        let index_of = |offset| entries.partition_point(|entry| entry.offset < offset);
        let mut cells = Vec::new();
        let mut gap_marks = Vec::new();
        for column in columns {
            let in_column = &entries[index_of(column.start)..index_of(column.end)];
            if is_gap(column) {
                // A gap has a mark only if all its records share it, which is unknown if some were not read.
                let is_wholly_read = column.start.max(replica.start) >= replica.read_from;
                let marks = in_column.iter().map(|entry| entry.mark);
                cells.push(None);
                gap_marks.push(if is_wholly_read { shared_mark(marks) } else { None });
            } else {
                let entry = in_column.first();
                cells.push(entry.and_then(|entry| cell(self.name, entry, replica, decoded)));
                gap_marks.push(None);
            }
        }

        let ReplicaLog { node, start: log_start, end: log_end, high_watermark, .. } = *replica;
        let replica_history = self.history.replicas.get(&node);
        let is_truncated = replica_history.is_some_and(|history| history.is_truncated);
        let acts_as_leader = replica_history.is_some_and(|history| history.acts_as_leader);
        let is_stale_leader = acts_as_leader && self.log.metadata.leadership.leader != Some(node);

        ReplicaView {
            node,
            log_start,
            log_end,
            high_watermark,
            is_truncated,
            is_stale_leader,
            flushed_offset: None,
            cells,
            gap_marks,
        }
    }
}

fn is_gap(column: &Range<i64>) -> bool {
    column.end - column.start > 1
}

/// Splits `offsets` into at most `width` columns. The offsets before `interest.first_cell` get no cells, and form one
/// gap. If a boundary lies among them, they form two gaps that meet at that boundary.
fn split_into_columns(offsets: Range<i64>, width: usize, interest: &Interest) -> Vec<Range<i64>> {
    // Each of the two gaps must have at least two offsets, because a single offset is a cell.
    let gap_end = interest.first_cell.min(offsets.end);
    let split_points = offsets.start + 2..gap_end - 1;
    let Some(&boundary) = interest
        .boundaries
        .iter()
        .find(|boundary| split_points.contains(boundary))
    else {
        return elide(offsets, width, interest);
    };

    let first_gap = offsets.start..boundary;
    let other_columns = elide(boundary..offsets.end, width.saturating_sub(1), interest);
    std::iter::once(first_gap).chain(other_columns).collect()
}

/// The reassignment that is in progress, if any.
fn reassignment(metadata: &CommittedPartition) -> Option<ReassignmentView> {
    if metadata.adding.is_empty() && metadata.removing.is_empty() {
        return None;
    }
    Some(ReassignmentView { adding: metadata.adding.clone(), removing: metadata.removing.clone() })
}

/// The cell that shows a replica's entry. The cell of an offset that compaction has removed has only its mark.
fn cell(name: &TopicPartition, entry: &LogEntry, log: &ReplicaLog, decoded: &mut DecodedBatches) -> Option<RecordView> {
    let empty = RecordView {
        partition: Some(name.clone()),
        offset: Some(entry.offset),
        mark: entry.mark,
        ..RecordView::default()
    };
    if entry.mark == Some(RecordStatus::Compacted) {
        return Some(empty);
    }

    let batch = log.batch_at(entry.offset)?;
    let records = decoded
        .entry((entry.leader_epoch, batch.base_offset()))
        .or_insert_with(|| decode(batch));
    let record = records.iter().find(|record| record.offset == entry.offset);
    Some(RecordView {
        record: entry.send,
        key: record.and_then(|record| record.key.as_deref()).map(display_text),
        value: record.and_then(|record| record.value.as_deref()).map(value_text),
        batch: Some(batch_view(batch, entry)),
        ..empty
    })
}

/// Describes a batch for one of its records, whose entry is `entry`.
pub(in crate::presentation::view) fn batch_view(batch: &Batch<Bytes>, entry: &LogEntry) -> BatchView {
    BatchView {
        base_offset: batch.base_offset(),
        count: batch.record_count(),
        bytes: batch.size_in_bytes(),
        codec: batch.compression_type().name(),
        leader_epoch: entry.leader_epoch,
        producer_id: batch.producer_id(),
        producer_epoch: batch.producer_epoch(),
        sequence: match batch.base_sequence() {
            // A producer without idempotence has no sequence numbers.
            ..0 => -1,
            first => add_to_sequence(first, (entry.offset - batch.base_offset()) as i32),
        },
    }
}
