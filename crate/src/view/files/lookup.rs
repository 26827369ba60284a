//! The steps by which a broker finds an offset or a timestamp: segment, index entry, position, scan.

use serde::Serialize;

use super::segment::visit_records;
use super::{Directory, File, js_safe};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct IndexEntry {
    /// The last offset of the batch at `position`.
    pub offset: i64,
    pub position: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct TimeIndexEntry {
    /// The segment's largest timestamp when the entry was written.
    pub timestamp: i64,
    pub offset: i64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Lookup {
    /// The name of the `.log` file.
    pub segment: String,
    pub base_offset: i64,
    /// The last entry at or before the timestamp.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_index_entry: Option<TimeIndexEntry>,
    /// The last entry at or before the offset. Without one, the scan starts at position 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub index_entry: Option<IndexEntry>,
    /// The batches whose header is read, including the one that is found.
    pub scanned: usize,
    pub found: Found,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Found {
    /// The position of the batch.
    pub position: usize,
    /// The offset that was found. It is larger than the requested one if compaction has removed that.
    pub offset: i64,
}

impl Directory {
    /// Finds the first batch that ends at or after `offset`. `None` if the offset is outside the segments.
    pub fn find_offset(&self, offset: i64) -> Option<Lookup> {
        let last_at_or_below = self
            .segments()
            .filter(|segment| segment.info.base_offset <= offset)
            .count()
            .checked_sub(1)?;

        // If compaction has removed the end of that segment, the search continues in the next one.
        self.segments().skip(last_at_or_below).find_map(|segment| {
            let index_entry = self.index_entry(segment, offset);
            let mut scan = segment
                .scan(index_entry.map_or(0, |entry| entry.position))
                .enumerate();
            let (skipped, (position, batch)) = scan.find(|(_, (_, batch))| batch.last_offset() >= offset)?;
            let found = Found { position, offset: js_safe(offset.max(batch.base_offset())) };
            Some(Lookup::new(segment, None, index_entry, skipped + 1, found))
        })
    }

    /// Finds the first record whose timestamp is at least `timestamp`.
    pub fn find_timestamp(&self, timestamp: i64) -> Option<Lookup> {
        // A broker finds the segment from the largest timestamps that it keeps in memory. Here they are read from the
        // batches, and that does not count as scanning.
        let segment = self
            .segments()
            .find(|segment| segment.scan(0).any(|(_, batch)| batch.max_timestamp() >= timestamp))?;

        let time_index_entry = self
            .time_index(segment)
            .into_iter()
            .rfind(|entry| entry.timestamp <= timestamp);
        let index_entry = self.index_entry(segment, time_index_entry.map_or(segment.info.base_offset, |at| at.offset));

        let mut scan = segment
            .scan(index_entry.map_or(0, |entry| entry.position))
            .enumerate();
        let (skipped, (position, batch)) = scan.find(|(_, (_, batch))| batch.max_timestamp() >= timestamp)?;

        // The visit stops at the batch's first record with a large enough timestamp, which leaves its offset here.
        let mut offset = batch.base_offset();
        visit_records(&batch, &mut |record| {
            offset = record.offset;
            record.timestamp < timestamp
        });
        let found = Found { position, offset: js_safe(offset) };
        Some(Lookup::new(segment, time_index_entry, index_entry, skipped + 1, found))
    }

    fn index_entry(&self, segment: &File, offset: i64) -> Option<IndexEntry> {
        self.index(segment).into_iter().rfind(|entry| entry.offset <= offset)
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
