//! The table of the newest records of the leaders' logs at one point of a run, or of those that a search finds.
//!
//! Making a row is costly, so a table is built in three steps:
//!
//! 1. List the offsets of the newest matching records in each partition. Without a search, every record matches.
//! 2. Keep only those that were appended last, among all partitions.
//! 3. Make a row for each of those.

mod pattern;

use std::cmp::Reverse;

use serde::{Deserialize, Serialize};

use self::pattern::Pattern;
use super::scene::{RecordView, batch_view};
use crate::basics::sorting::SharedSort;
use crate::presentation::history::accumulated::PartitionHistory;
use crate::presentation::history::diagram::us_between;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::logs::{PartitionLogs, ReplicaLog, visit_records};
use crate::presentation::history::run::RunSnapshot;
use crate::protocol::node::{Instant, TopicPartition};
use crate::protocol::record::Record;
use crate::protocol::record::payload::{Payload, display_text, value_text};

/// How much of a key or a header a row has.
const ROW_BYTES_MAX: usize = 200;
/// How much of a value a row has. It is larger, because values often differ only after a long common envelope, which
/// the page leaves out.
const ROW_VALUE_BYTES_MAX: usize = 4 << 10;
/// How much of a key, a value or a header is returned if one record is requested.
const RECORD_BYTES_MAX: usize = 64 << 10;
const ROW_HEADERS_MAX: usize = 100;

#[derive(Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecordQuery {
    /// The topics to read. An empty list means all.
    topics: Vec<String>,
    /// The text to search for in keys, values and headers.
    text: String,
    is_whole_word: bool,
    /// The most rows to return.
    rows: usize,
}

#[derive(Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct RecordTable {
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
pub(crate) struct RecordRow {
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
    /// The record as the cluster view draws it. It has the id of its `send()` call only while the run still has the
    /// events that explain it.
    view: RecordView,
}

#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct RowHeader {
    name: String,
    value: Option<Payload>,
}

/// The records of one partition that match a query.
struct Matches<'a> {
    name: &'a TopicPartition,
    partition: &'a PartitionLogs,
    history: &'a PartitionHistory,
    /// The part of the log that was read for the query. It reaches to the log's end.
    log: ReplicaLog,
    /// The matching offsets, ascending.
    offsets: Vec<i64>,
}

impl RunSnapshot<'_> {
    pub(crate) fn record_table(&self, query: &RecordQuery) -> RecordTable {
        let observer = Observer::new(*self);
        let pattern = Pattern::new(&query.text, query.is_whole_word);
        let mut table = RecordTable::default();
        let mut partitions = Vec::new();
        let names = observer.logs().partitions.keys();

        for name in names.filter(|name| query.topics.is_empty() || query.topics.contains(&name.topic)) {
            let Some(mut matches) = newest_matches(&observer, name, pattern.as_ref(), query.rows) else { continue };
            let count = matches.partition.count(self.lab, matches.history, name);
            // Without a search, only the end of the log was read, but all of its records match.
            table.matches += if pattern.is_some() { matches.offsets.len() } else { count.in_log };
            table.deleted += count.deleted;

            let surplus = matches.offsets.len().saturating_sub(query.rows);
            matches.offsets.drain(..surplus);
            partitions.push(matches);
        }

        keep_last_appended(&mut partitions, query.rows);
        for matches in &partitions {
            table.rows.extend(matches.rows(&observer, ROW_BYTES_MAX));
        }
        table.rows.shared_sort_by_key(|row| Reverse((row.us, row.offset)));
        table
    }

    /// One record, with more of its key, value and headers than in a table.
    pub(crate) fn record_row(&self, name: &TopicPartition, offset: i64) -> Option<RecordRow> {
        let observer = Observer::new(*self);
        let mut matches = Matches::read(&observer, name, |_| offset)?;
        matches.offsets.push(offset);
        matches.rows(&observer, RECORD_BYTES_MAX).pop()
    }
}

/// Finds the newest matches in a partition. A search reads the whole log. Without one, the log is read backwards until
/// it has `rows` records.
fn newest_matches<'a>(
    observer: &'a Observer<'_>,
    name: &'a TopicPartition,
    pattern: Option<&Pattern>,
    rows: usize,
) -> Option<Matches<'a>> {
    // How many offsets are read from the end. Markers and compacted offsets have no record, so it may have to grow.
    let mut span = if pattern.is_some() { i64::MAX } else { rows as i64 + 1 };
    loop {
        let mut matches = Matches::read(observer, name, |end| end - span)?;
        for batch in &matches.log.batches {
            visit_records(batch, &mut |record| {
                if record.offset >= matches.log.start && pattern.is_none_or(|pattern| pattern.matches(&record)) {
                    matches.offsets.push(record.offset);
                }
            });
        }

        let is_wholly_read = span >= matches.log.end - matches.log.start;
        if matches.offsets.len() >= rows || is_wholly_read {
            return Some(matches);
        }
        span = span.saturating_mul(4);
    }
}

/// A matching record. The order of the fields is the order in which records are sorted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Candidate {
    appended_at: Option<Instant>,
    partition_index: usize,
    offset: i64,
}

/// Removes all offsets from the partitions, except those of the `count` records that were appended last.
fn keep_last_appended(partitions: &mut [Matches<'_>], count: usize) {
    let mut newest_first = Vec::new();
    for (partition_index, matches) in partitions.iter().enumerate() {
        for &offset in &matches.offsets {
            let appended_at = matches.history.append_times.get(offset);
            newest_first.push(Candidate { appended_at, partition_index, offset });
        }
    }
    newest_first.shared_sort_by_key(|candidate| Reverse(*candidate));
    newest_first.truncate(count);

    for (index, matches) in partitions.iter_mut().enumerate() {
        let oldest_first = newest_first.iter().rev();
        let kept = oldest_first.filter(|candidate| candidate.partition_index == index);
        matches.offsets = kept.map(|candidate| candidate.offset).collect();
    }
}

impl<'a> Matches<'a> {
    /// Reads the end of a partition's log, and lists no offset yet. `from` maps the log end offset to the first offset
    /// to read.
    fn read(observer: &'a Observer<'_>, name: &'a TopicPartition, from: impl Fn(i64) -> i64) -> Option<Matches<'a>> {
        let partition = observer.logs().partitions.get(name)?;
        let history = observer.history.partitions.get(name)?;
        // The reference log is the replica that decides which records count, which is usually the leader's.
        let ReplicaLog { node, end, .. } = *partition.reference_replica();
        let log = ReplicaLog::read(observer.snapshot.lab, history, name, node, from(end))?;
        Some(Matches { name, partition, history, log, offsets: Vec::new() })
    }

    /// A row for each of the offsets.
    fn rows(&self, observer: &Observer<'_>, bytes_max: usize) -> Vec<RecordRow> {
        let mut rows = Vec::new();
        // An entry has what is known of one offset besides its bytes, such as the send that has written it.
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

                // The observer has read a part of the log too. Its entry is preferred, because only that says whether
                // the record is, for example, a duplicate.
                let index = usize::try_from(offset - self.log.read_from).ok();
                let read_entry = index.and_then(|index| entries.get(index));
                let Some(entry) = self.partition.entry_at(offset).or(read_entry) else { return };

                // The page offers to explain a record that has a send id, which needs the events of that send.
                let can_be_explained = |send_id: &usize| {
                    observer.history.sends.get(*send_id).is_some()
                        && observer.snapshot.diagram.record(*send_id).is_some()
                };
                let view = RecordView {
                    record: entry.send.filter(can_be_explained),
                    key: record.key.map(display_text),
                    value: record.value.map(value_text),
                    partition: Some(self.name.clone()),
                    offset: Some(offset),
                    mark: entry
                        .mark
                        .or(self.history.older_send_status(entry.leader_epoch, offset)),
                    batch: Some(batch_view(batch, entry)),
                };
                rows.push(self.row(observer, &record, view, bytes_max));
            });
        }
        rows
    }

    /// The row of one record. Its key and its headers' values are cut to `bytes_max`. Its value is too, but never to
    /// less than [`ROW_VALUE_BYTES_MAX`].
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
                .map_or(0, |at| us_between(begun, at)),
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
