//! Fills the table of a partition in the cluster view, with one row for each replica.
//!
//! The columns are already chosen, as ranges of offsets. A column of one offset is a *cell*, and shows the replica's
//! record there. A wider one is a *gap*, and shows only a *mark*: the status, such as lost, that all its records have.

use std::ops::Range;

use bytes::Bytes;

use super::{PartitionData, ReplicaData};
use crate::basics::ordered::BTreeMap;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::logs::{DecodedRecord, LogEntry, ReplicaLog, decode};
use crate::presentation::history::status::RecordStatus;
use crate::presentation::view::files::replica::read_partition;
use crate::presentation::view::scene::elision::shared_mark;
use crate::presentation::view::scene::types::{BatchView, RecordView, ReplicaView};
use crate::protocol::node::TopicPartition;
use crate::protocol::record::{Batch, add_to_sequence};
use crate::simulator::experiment::{Detail, Presentation};

/// A cache of decoded batches, by leader epoch and base offset, so that the replicas decode each batch only once.
type DecodedBatches = BTreeMap<(i32, i64), Vec<DecodedRecord>>;

pub(super) fn replica_rows(
    observer: &Observer<'_>,
    presentation: &Presentation,
    partition: &PartitionData<'_>,
    columns: &[Range<i64>],
) -> Vec<ReplicaView> {
    let mut decoded = DecodedBatches::new();
    let mut rows = Vec::new();
    for replica in &partition.replicas {
        rows.push(replica_row(partition, replica, columns, &mut decoded));
    }

    // Missed records are drawn only once, in the row of the reference replica, which is usually the leader.
    let reference_node = partition.logs.reference_replica().node;
    if let Some(row) = rows.iter_mut().find(|row| row.node == reference_node) {
        add_missed_records(observer, partition, row, columns);
    }

    if presentation.shows(Detail::FlushedOffsets) {
        for row in &mut rows {
            let directory = read_partition(observer, partition.name, Some(row.node));
            row.flushed_offset = directory.and_then(|directory| directory.flushed_offset());
        }
    }
    rows
}

fn replica_row(
    partition: &PartitionData<'_>,
    replica: &ReplicaData<'_>,
    columns: &[Range<i64>],
    decoded: &mut DecodedBatches,
) -> ReplicaView {
    let log = replica.log;
    let replica_history = partition.history.replicas.get(&log.node);
    let acts_as_leader = replica_history.is_some_and(|history| history.acts_as_leader);

    let cells = columns.iter().map(|column| {
        if is_gap(column) {
            return None;
        }
        cell(partition.name, entries_in(replica, column).first()?, log, decoded)
    });
    ReplicaView {
        node: log.node,
        log_start: log.start,
        log_end: log.end,
        high_watermark: log.high_watermark,
        is_truncated: replica_history.is_some_and(|history| history.is_truncated),
        is_stale_leader: acts_as_leader && partition.logs.metadata.leadership.leader != Some(log.node),
        flushed_offset: None,
        cells: cells.collect(),
        gap_marks: columns.iter().map(|column| gap_mark(replica, column)).collect(),
    }
}

fn is_gap(column: &Range<i64>) -> bool {
    column.end - column.start > 1
}

/// A replica's entries in a column. An entry is what is known about one offset, apart from the record's bytes.
fn entries_in<'a>(replica: &'a ReplicaData<'_>, column: &Range<i64>) -> &'a [LogEntry] {
    let index_of = |offset| replica.entries.partition_point(|entry| entry.offset < offset);
    &replica.entries[index_of(column.start)..index_of(column.end)]
}

/// The mark that all of a replica's records in a gap share. It is unknown if some of them were not read, as in a long
/// run, which reads only the end of each log.
fn gap_mark(replica: &ReplicaData<'_>, column: &Range<i64>) -> Option<RecordStatus> {
    let is_wholly_read = column.start.max(replica.log.start) >= replica.log.read_from;
    if !is_gap(column) || !is_wholly_read {
        return None;
    }
    shared_mark(entries_in(replica, column).iter().map(|entry| entry.mark))
}

/// The cell that shows a replica's entry. The cell of an offset that compaction has removed has only its mark.
fn cell(name: &TopicPartition, entry: &LogEntry, log: &ReplicaLog, decoded: &mut DecodedBatches) -> Option<RecordView> {
    let partition = Some(name.clone());
    let offset = Some(entry.offset);
    if entry.mark == Some(RecordStatus::Compacted) {
        return Some(RecordView { partition, offset, mark: entry.mark, ..RecordView::default() });
    }

    let batch = log.batch_at(entry.offset)?;
    let records = decoded
        .entry((entry.leader_epoch, batch.base_offset()))
        .or_insert_with(|| decode(batch));
    let record = records.iter().find(|record| record.offset == entry.offset);
    let payload = record.map(|record| RecordView::with_payload(record.key.as_deref(), record.value.as_deref()));
    Some(RecordView {
        record: entry.send,
        partition,
        offset,
        mark: entry.mark,
        batch: Some(batch_view(batch, entry)),
        ..payload.unwrap_or_default()
    })
}

/// Adds the *missed* records to a row: those that were deleted before a consumer had read them. The log no longer has
/// them, so each cell takes its key and value from the history of the producer's send.
fn add_missed_records(
    observer: &Observer<'_>,
    partition: &PartitionData<'_>,
    row: &mut ReplicaView,
    columns: &[Range<i64>],
) {
    let is_missed = |column: &Range<i64>| {
        partition
            .missed
            .iter()
            .any(|range| range.start <= column.start && column.end <= range.end)
    };
    for (index, column) in columns.iter().enumerate().filter(|(_, column)| is_missed(column)) {
        if is_gap(column) {
            row.gap_marks[index] = Some(RecordStatus::Missed);
            continue;
        }

        let send = observer
            .history
            .send_in_replica(partition.name, row.node, column.start);
        let payload = send.map(|send| RecordView::with_payload(send.key.as_deref(), send.value.as_deref()));
        row.cells[index] = Some(RecordView {
            record: send.map(|send| send.id),
            partition: Some(partition.name.clone()),
            offset: Some(column.start),
            mark: Some(RecordStatus::Missed),
            ..payload.unwrap_or_default()
        });
    }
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
