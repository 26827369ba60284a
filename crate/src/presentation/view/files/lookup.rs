//! Repeats a broker's search for an offset or a timestamp in a partition's files, and records each step for the page.
//!
//! A search selects a segment, takes the nearest earlier entry of its sparse index, and scans the batches from that
//! entry's byte position on.

use std::ops::ControlFlow;

use serde::Serialize;

use super::segment::visit_records;
use super::{Directory, File};
use crate::presentation::view::safe_integer::js_safe;
use crate::protocol::record::Batch;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct IndexEntry {
    /// The last offset of the batch at `position`.
    pub offset: i64,
    pub position: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct TimeIndexEntry {
    /// The segment's largest timestamp when the entry was written.
    pub timestamp: i64,
    pub offset: i64,
}

/// The steps of one search, and its result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct Lookup {
    /// The name of the `.log` file.
    pub segment: String,
    pub base_offset: i64,
    /// The last time index entry at or before the timestamp. A search by offset has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_index_entry: Option<TimeIndexEntry>,
    /// The last offset index entry at or before the offset. Without one, the scan starts at position 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub index_entry: Option<IndexEntry>,
    /// How many batch headers were read, including the one that is found.
    pub scanned: usize,
    pub found: Found,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Found {
    /// The byte position of the batch in its segment.
    pub position: usize,
    /// The offset that was found. It is larger than the requested one if compaction has removed that.
    pub offset: i64,
}

/// The batch at which a scan has stopped.
struct ScanResult<'a> {
    batch: Batch<&'a [u8]>,
    position: usize,
    /// How many batches were read, including this one.
    scanned: usize,
}

/// Scans a segment for the first wanted batch. It starts at the index entry's position, or at 0 without an entry.
fn scan_for<'a>(
    segment: &'a File,
    index_entry: Option<IndexEntry>,
    is_wanted: &dyn Fn(&Batch<&[u8]>) -> bool,
) -> Option<ScanResult<'a>> {
    let start = index_entry.map_or(0, |entry| entry.position);
    for (skipped, (position, batch)) in segment.scan(start).enumerate() {
        if is_wanted(&batch) {
            return Some(ScanResult { batch, position, scanned: skipped + 1 });
        }
    }
    None
}

/// The offset of a batch's first record whose timestamp is at least `timestamp`, or else of its last readable record.
fn offset_for_timestamp(batch: &Batch<&[u8]>, timestamp: i64) -> i64 {
    let mut offset = batch.base_offset();
    visit_records(batch, &mut |record| {
        offset = record.offset;
        if record.timestamp >= timestamp { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    });
    offset
}

impl Directory {
    /// Finds the first batch that ends at or after `offset`. `None` if the offset is outside the segments.
    pub fn find_offset(&self, offset: i64) -> Option<Lookup> {
        // The search starts in the last segment whose base offset is not above `offset`.
        let candidates = self.segments().filter(|segment| segment.info.base_offset <= offset);
        let first_searched = candidates.count().checked_sub(1)?;

        // If compaction has removed the end of that segment, the search continues in the next one.
        self.segments().skip(first_searched).find_map(|segment| {
            let index_entry = self.index_entry(segment, offset);
            let ScanResult { batch, position, scanned } =
                scan_for(segment, index_entry, &|batch| batch.last_offset() >= offset)?;
            let found = Found { position, offset: js_safe(offset.max(batch.base_offset())) };
            Some(Lookup::new(segment, None, index_entry, scanned, found))
        })
    }

    /// Finds the first record whose timestamp is at least `timestamp`.
    pub fn find_timestamp(&self, timestamp: i64) -> Option<Lookup> {
        let reaches_timestamp = |batch: &Batch<&[u8]>| batch.max_timestamp() >= timestamp;

        // A broker finds the segment from the largest timestamps that it keeps in memory. Here they are read from the
        // batches, and that does not count as scanning.
        let segment = self
            .segments()
            .find(|segment| segment.scan(0).any(|(_, batch)| reaches_timestamp(&batch)))?;

        // The time index gives an offset, and the offset index gives the position at which to start scanning for it.
        let time_index_entry = self
            .time_index(segment)
            .into_iter()
            .rfind(|entry| entry.timestamp <= timestamp);
        let start_offset = time_index_entry.map_or(segment.info.base_offset, |entry| entry.offset);
        let index_entry = self.index_entry(segment, start_offset);
        let ScanResult { batch, position, scanned } = scan_for(segment, index_entry, &reaches_timestamp)?;

        let found = Found { position, offset: js_safe(offset_for_timestamp(&batch, timestamp)) };
        Some(Lookup::new(segment, time_index_entry, index_entry, scanned, found))
    }

    fn index_entry(&self, segment: &File, offset: i64) -> Option<IndexEntry> {
        self.offset_index(segment)
            .into_iter()
            .rfind(|entry| entry.offset <= offset)
    }
}

impl Lookup {
    fn new(
        segment: &File,
        time_index_entry: Option<TimeIndexEntry>,
        index_entry: Option<IndexEntry>,
        scanned: usize,
        found: Found,
    ) -> Lookup {
        Lookup {
            segment: segment.info.name.clone(),
            base_offset: segment.info.base_offset,
            time_index_entry,
            index_entry,
            scanned,
            found,
        }
    }
}
