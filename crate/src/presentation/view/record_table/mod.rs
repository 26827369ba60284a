//! The page's table of records: the newest ones in the leaders' logs, or the newest that a search finds.
//!
//! Making a row is costly, so a table is built in three steps:
//!
//! 1. List the offsets of the newest matching records in each partition. Without a search, every record matches.
//! 2. Keep only those that were appended last, among all partitions.
//! 3. Make a row for each of those.

mod log_tail;
mod pattern;
mod row;

use std::cmp::Reverse;

use serde::{Deserialize, Serialize};

use self::log_tail::LogTail;
use self::pattern::Pattern;
pub(crate) use self::row::RecordRow;
use self::row::{PayloadLimits, rows_at};
use crate::basics::sorting::SharedSort;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::run::RunSnapshot;
use crate::protocol::node::{Instant, TopicPartition};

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

/// The records of one partition that match a query.
struct Matches<'a> {
    /// The part of the log that was searched.
    tail: LogTail<'a>,
    /// The matching offsets, ascending.
    offsets: Vec<i64>,
}

impl RunSnapshot<'_> {
    pub(crate) fn record_table(&self, query: &RecordQuery) -> RecordTable {
        let observer = Observer::new(*self);
        let pattern = Pattern::new(&query.text, query.is_whole_word);
        let is_queried =
            |partition: &&TopicPartition| query.topics.is_empty() || query.topics.contains(&partition.topic);

        let mut table = RecordTable::default();
        let mut all_matches = Vec::new();
        for partition in observer.logs().partitions.keys().filter(is_queried) {
            let Some(mut matches) = newest_matches(&observer, partition, pattern.as_ref(), query.rows) else {
                continue;
            };
            let count = matches
                .tail
                .cached_logs
                .count(self.lab, matches.tail.history, partition);
            // Without a search, only the end of the log was read, but all of its records match.
            table.matches += if pattern.is_some() { matches.offsets.len() } else { count.in_log };
            table.deleted += count.deleted;

            let surplus = matches.offsets.len().saturating_sub(query.rows);
            matches.offsets.drain(..surplus);
            all_matches.push(matches);
        }

        keep_last_appended(&mut all_matches, query.rows);
        for Matches { tail, offsets } in &all_matches {
            table
                .rows
                .extend(rows_at(&observer, tail, offsets, PayloadLimits::TABLE));
        }
        table.rows.shared_sort_by_key(|row| Reverse((row.us, row.offset)));
        table
    }

    /// One record, with more of its key, value and headers than in a table.
    pub(crate) fn record_row(&self, partition: &TopicPartition, offset: i64) -> Option<RecordRow> {
        let observer = Observer::new(*self);
        let tail = LogTail::read(&observer, partition, offset)?;
        rows_at(&observer, &tail, &[offset], PayloadLimits::SINGLE_RECORD).pop()
    }
}

/// Finds the newest matches in a partition. A search reads the whole log. Without one, the log is read backwards until
/// it has `row_count` records.
fn newest_matches<'a>(
    observer: &'a Observer<'_>,
    partition: &'a TopicPartition,
    pattern: Option<&Pattern>,
    row_count: usize,
) -> Option<Matches<'a>> {
    let log_end = observer.logs().partitions.get(partition)?.reference_replica().end;
    // How many offsets are read from the end. Markers and compacted offsets have no record, so it may have to grow.
    let mut span = if pattern.is_some() { i64::MAX } else { row_count as i64 + 1 };
    loop {
        let tail = LogTail::read(observer, partition, log_end - span)?;
        let offsets = tail.matching_offsets(pattern);
        let is_wholly_read = span >= tail.log.end - tail.log.start;
        if offsets.len() >= row_count || is_wholly_read {
            return Some(Matches { tail, offsets });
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
            let appended_at = matches.tail.history.append_times.get(offset);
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
