//! The newest records of the leaders' logs at one position, or those that a search finds.

mod pattern;

use std::cmp::Reverse;

use serde::{Deserialize, Serialize};

use self::pattern::Pattern;
use super::scene::{RecordView, batch_view};
use crate::history::accumulated::PartitionHistory;
use crate::history::observer::Observer;
use crate::history::observer::logs::{PartitionLog, ReplicaLog, visit_records};
use crate::history::run::Snapshot;
use crate::history::story::since;
use crate::node::TopicPartition;
use crate::record::Record;
use crate::record::payload::{Payload, display_text, value_text};
use crate::sorting::SharedSort;

/// How much of a key or a header a row has.
const ROW_BYTES_MAX: usize = 200;
/// Values often differ only after a long envelope, which the page leaves out.
const ROW_VALUE_BYTES_MAX: usize = 4 << 10;
/// How much of a key, a value or a header is returned if one record is requested.
const RECORD_BYTES_MAX: usize = 64 << 10;
const ROW_HEADERS_MAX: usize = 100;

#[derive(Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecordQuery {
    /// The topics to read. An empty list means all.
    topics: Vec<String>,
    /// The text to search for in keys, values and headers.
    text: String,
    is_whole_word: bool,
    rows: usize,
}

#[derive(Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct RecordTable {
    /// The rows, with the last record that was appended first.
    rows: Vec<RecordRow>,
    /// How many records match, including those beyond the rows.
    matches: usize,
    /// How many records of the topics were deleted by retention, compaction or DeleteRecords.
    deleted: usize,
}

#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecordRow {
    partition: TopicPartition,
    offset: i64,
    /// When the leader appended it.
    us: i64,
    /// Milliseconds since the Unix epoch, as a consumer gets them.
    timestamp: f64,
    key: Option<Payload>,
    value: Option<Payload>,
    headers: Vec<RowHeader>,
    /// The number of headers, including those that are left out.
    header_count: usize,
    /// The record as a cell of the scene. It has a send id only while the run still has the events that explain it.
    view: RecordView,
}

#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct RowHeader {
    name: String,
    value: Option<Payload>,
}

/// The end of a partition's log, and the offsets in it that match.
struct Found<'a> {
    name: &'a TopicPartition,
    partition: &'a PartitionLog,
    history: &'a PartitionHistory,
    log: ReplicaLog,
    /// The matching offsets, ascending.
    offsets: Vec<i64>,
}

impl Snapshot<'_> {
    pub(crate) fn record_table(&self, query: &RecordQuery) -> RecordTable {
        let observer = Observer::new(*self);
        let pattern = Pattern::new(&query.text, query.is_whole_word);
        let mut table = RecordTable::default();
        let mut all = Vec::new();
        let names = observer.logs().partitions.keys();

        for name in names.filter(|name| query.topics.is_empty() || query.topics.contains(&name.topic)) {
            let Some(mut found) = newest(&observer, name, pattern.as_ref(), query.rows) else { continue };
            let count = found.partition.count(self.lab, found.history, name);
            table.matches += if pattern.is_some() { found.offsets.len() } else { count.in_log };
            table.deleted += count.deleted;
            found.offsets.drain(..found.offsets.len().saturating_sub(query.rows));
            all.push(found);
        }

        // Making a row is costly, so first select the newest `query.rows` records of all partitions by append time.
        let mut order = Vec::new();
        for (index, found) in all.iter().enumerate() {
            for offset in &found.offsets {
                order.push((found.history.append_times.get(*offset), index, *offset));
            }
        }
        order.shared_sort_by_key(|key| Reverse(*key));
        order.truncate(query.rows);

        for (index, found) in all.iter_mut().enumerate() {
            let selected = order.iter().rev().filter(|(_, partition, _)| *partition == index);
            found.offsets = selected.map(|(.., offset)| *offset).collect();
            table.rows.extend(found.rows(&observer, ROW_BYTES_MAX));
        }

        table.rows.shared_sort_by_key(|row| Reverse((row.us, row.offset)));
        table
    }

    /// One record, with more of its key, value and headers than in a table.
    pub(crate) fn record_row(&self, name: &TopicPartition, offset: i64) -> Option<RecordRow> {
        let observer = Observer::new(*self);
        let found = Found { offsets: vec![offset], ..Found::read(&observer, name, |_| offset)? };
        found.rows(&observer, RECORD_BYTES_MAX).pop()
    }
}

/// Finds the newest matches in a partition. A search reads the whole log. Without one, the log is read backwards until
/// it has `rows` records.
fn newest<'a>(
    observer: &'a Observer<'_>,
    name: &'a TopicPartition,
    pattern: Option<&Pattern>,
    rows: usize,
) -> Option<Found<'a>> {
    // How many offsets are read from the end. Markers and compacted offsets have no record, so it may have to grow.
    let mut span = if pattern.is_some() { i64::MAX } else { rows as i64 + 1 };
    loop {
        let mut found = Found::read(observer, name, |end| end - span)?;
        for batch in &found.log.batches {
            visit_records(batch, &mut |record| {
                if record.offset >= found.log.start && pattern.is_none_or(|pattern| pattern.matches(&record)) {
                    found.offsets.push(record.offset);
                }
            });
        }

        if found.offsets.len() >= rows || span >= found.log.end - found.log.start {
            return Some(found);
        }
        span = span.saturating_mul(4);
    }
}

impl<'a> Found<'a> {
    /// Reads the end of a partition's log. `from` maps the log end offset to the first offset to read.
    fn read(observer: &'a Observer<'_>, name: &'a TopicPartition, from: impl Fn(i64) -> i64) -> Option<Found<'a>> {
        let partition = observer.logs().partitions.get(name)?;
        let history = observer.history.partitions.get(name)?;
        let ReplicaLog { node, end, .. } = *partition.reference();
        let log = ReplicaLog::read(observer.snapshot.lab, history, name, node, from(end))?;
        Some(Found { name, partition, history, log, offsets: Vec::new() })
    }

    fn rows(&self, observer: &Observer<'_>, bytes_max: usize) -> Vec<RecordRow> {
        let mut rows = Vec::new();
        let entries = if self.offsets.is_empty() { Vec::new() } else { self.log.entries(self.history) };
        for batch in &self.log.batches {
            // Decode only the batches that contain one of the offsets.
            let next_wanted = self
                .offsets
                .get(self.offsets.partition_point(|offset| *offset < batch.base_offset()));
            if next_wanted.is_none_or(|offset| *offset >= batch.next_offset()) {
                continue;
            }

            visit_records(batch, &mut |record| {
                let offset = record.offset;
                if self.offsets.binary_search(&offset).is_err() {
                    return;
                }

                // Prefer the observer's entry, which also has marks such as `Duplicate`. It exists only for the part of
                // the log that the observer has read.
                let index = usize::try_from(offset - self.log.read_from).ok();
                let read_entry = index.and_then(|index| entries.get(index));
                let Some(entry) = self.partition.entry_at(offset).or(read_entry) else { return };

                let is_explained = |id: &usize| {
                    observer.history.sends.get(*id).is_some() && observer.snapshot.story.record(*id).is_some()
                };
                let view = RecordView {
                    record: entry.send.filter(is_explained),
                    key: record.key.map(display_text),
                    value: record.value.map(value_text),
                    partition: Some(self.name.clone()),
                    offset: Some(offset),
                    mark: entry.mark.or(self.history.older_mark(entry.leader_epoch, offset)),
                    batch: Some(batch_view(batch, entry)),
                };
                rows.push(self.row(observer, &record, view, bytes_max));
            });
        }
        rows
    }

    fn row(&self, observer: &Observer<'_>, record: &Record<'_>, view: RecordView, bytes_max: usize) -> RecordRow {
        let payload = |bytes: Option<&[u8]>| bytes.map(|bytes| Payload::new(bytes, bytes_max));
        let header = |(name, value)| RowHeader { name: Payload::new(name, ROW_BYTES_MAX).text, value: payload(value) };
        let begun = observer.snapshot.lab.begun().unwrap_or_default();
        RecordRow {
            partition: self.name.clone(),
            offset: record.offset,
            us: self
                .history
                .append_times
                .get(record.offset)
                .map_or(0, |at| since(begun, at)),
            timestamp: record.timestamp as f64,
            key: payload(record.key),
            value: record
                .value
                .map(|bytes| Payload::new(bytes, bytes_max.max(ROW_VALUE_BYTES_MAX))),
            headers: record.headers().take(ROW_HEADERS_MAX).map(header).collect(),
            header_count: record.headers().count(),
            view,
        }
    }
}
