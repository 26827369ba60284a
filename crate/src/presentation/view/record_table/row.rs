//! Decodes the records at given offsets of a log into rows of the page's table of records. Keys, values and headers are
//! cut to [`PayloadLimits`], because one record can have megabytes.

use bytes::Bytes;
use serde::Serialize;

use super::log_tail::LogTail;
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::logs::{LogEntry, visit_records};
use crate::presentation::view::scene::{RecordView, batch_view};
use crate::protocol::node::TopicPartition;
use crate::protocol::record::payload::Payload;
use crate::protocol::record::{Batch, Record};

const HEADERS_MAX: usize = 100;
const HEADER_NAME_BYTES_MAX: usize = 200;

/// How many bytes of each part of a record a row has.
#[derive(Clone, Copy)]
pub(super) struct PayloadLimits {
    key: usize,
    value: usize,
    header_value: usize,
}

impl PayloadLimits {
    /// Values get more, because they often differ only after a long common envelope, which the page leaves out.
    pub(super) const TABLE: PayloadLimits = PayloadLimits { key: 200, value: 4 << 10, header_value: 200 };
    pub(super) const SINGLE_RECORD: PayloadLimits =
        PayloadLimits { key: 64 << 10, value: 64 << 10, header_value: 64 << 10 };
}

#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecordRow {
    partition: TopicPartition,
    pub(super) offset: i64,
    /// When the leader appended the record, in microseconds since t = 0.
    pub(super) us: i64,
    /// Milliseconds since the Unix epoch, as a consumer gets them.
    timestamp: f64,
    key: Option<Payload>,
    value: Option<Payload>,
    headers: Vec<RowHeader>,
    /// The number of headers, including those that are left out.
    header_count: usize,
    /// The record as the cluster view draws it.
    view: RecordView,
}

#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct RowHeader {
    name: String,
    value: Option<Payload>,
}

/// A row for each of the ascending `offsets` at which the log has a record.
pub(super) fn rows_at(
    observer: &Observer<'_>,
    tail: &LogTail<'_>,
    offsets: &[i64],
    limits: PayloadLimits,
) -> Vec<RecordRow> {
    if offsets.is_empty() {
        return Vec::new();
    }

    let tail_entries = tail.log.entries(tail.history);
    let mut rows = Vec::new();
    for batch in tail.log.batches.iter().filter(|batch| contains_any(batch, offsets)) {
        visit_records(batch, &mut |record| {
            if offsets.binary_search(&record.offset).is_ok()
                && let Some(entry) = entry_at(tail, &tail_entries, record.offset)
            {
                let view = record_view(observer, tail, batch, &record, entry);
                rows.push(row(observer, tail, &record, view, limits));
            }
        });
    }
    rows
}

fn contains_any(batch: &Batch<Bytes>, ascending_offsets: &[i64]) -> bool {
    let first_index = ascending_offsets.partition_point(|offset| *offset < batch.base_offset());
    ascending_offsets
        .get(first_index)
        .is_some_and(|offset| *offset < batch.next_offset())
}

/// What is known about an offset besides its bytes, such as the `send()` call that wrote it. The observer's cached
/// entry is preferred, because only that one has the record's status, such as duplicate.
fn entry_at<'a>(tail: &LogTail<'a>, tail_entries: &'a [LogEntry], offset: i64) -> Option<&'a LogEntry> {
    let from_tail = || tail_entries.get(usize::try_from(offset - tail.log.read_from).ok()?);
    tail.cached_logs.entry_at(offset).or_else(from_tail)
}

fn record_view(
    observer: &Observer<'_>,
    tail: &LogTail<'_>,
    batch: &Batch<Bytes>,
    record: &Record<'_>,
    entry: &LogEntry,
) -> RecordView {
    // The page offers to explain a record that has a send id. A long run discards the old events needed for that.
    let can_be_explained = |send_id: &usize| {
        observer.history.sends.get(*send_id).is_some() && observer.snapshot.diagram.record(*send_id).is_some()
    };
    let send_id = entry.send.filter(can_be_explained);
    // For such an old send, the history may still know the status.
    let status = entry
        .mark
        .or(tail.history.older_send_status(entry.leader_epoch, record.offset));

    RecordView {
        record: send_id,
        partition: Some(tail.partition.clone()),
        offset: Some(record.offset),
        mark: status,
        batch: Some(batch_view(batch, entry)),
        ..RecordView::with_payload(record.key, record.value)
    }
}

fn row(
    observer: &Observer<'_>,
    tail: &LogTail<'_>,
    record: &Record<'_>,
    view: RecordView,
    limits: PayloadLimits,
) -> RecordRow {
    let cut = |bytes: Option<&[u8]>, bytes_max| bytes.map(|bytes| Payload::new(bytes, bytes_max));
    let header = |(name, value)| RowHeader {
        name: Payload::new(name, HEADER_NAME_BYTES_MAX).text,
        value: cut(value, limits.header_value),
    };
    let run_start = observer.snapshot.lab.begun().unwrap_or_default();
    let appended_at = tail.history.append_times.get(record.offset);

    RecordRow {
        partition: tail.partition.clone(),
        offset: record.offset,
        us: appended_at.map_or(0, |at| us_between(run_start, at)),
        timestamp: record.timestamp as f64,
        key: cut(record.key, limits.key),
        value: cut(record.value, limits.value),
        headers: record.headers().take(HEADERS_MAX).map(header).collect(),
        header_count: record.headers().count(),
        view,
    }
}
