//! The two indexes of a segment: offset → position and timestamp → offset (OffsetIndex, TimeIndex).
//!
//! Lookups do a binary search in the file; only the last entry is cached. The active segment's indexes are preallocated
//! with zeros, like Kafka's memory-mapped ones, and trimmed when the segment becomes inactive.

use super::entry_file::EntryFile;
use crate::protocol::disk::{Disk, DiskError, FileId};

/// An index entry that takes `BYTES` bytes in its file.
pub(super) trait Entry<const BYTES: usize>: Copy {
    /// The start of the segment, which stands in for the last entry of an empty index.
    fn start(base_offset: i64) -> Self;

    fn decode(base_offset: i64, bytes: [u8; BYTES]) -> Self;

    fn offset(self) -> i64;
}

/// What both indexes have in common (AbstractIndex).
#[derive(Debug, Clone)]
pub(super) struct Index<E, const BYTES: usize> {
    base_offset: i64,
    file: EntryFile<BYTES>,
    last: E,
}

impl<E: Entry<BYTES>, const BYTES: usize> Index<E, BYTES> {
    pub(crate) fn new(path: String, base_offset: i64, bytes_max: u64) -> Self {
        Index { base_offset, file: EntryFile::new(path, bytes_max), last: E::start(base_offset) }
    }

    pub(crate) fn load(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.file.load(disk)?;
        self.last = self.entry_before(disk, self.file.entries())?;
        Ok(())
    }

    /// Whether the file exists and does not end in a partial entry.
    pub(crate) fn has_whole_entries(&self, disk: &dyn Disk) -> Result<bool, DiskError> {
        self.file.has_whole_entries(disk)
    }

    pub(crate) fn last(&self) -> E {
        self.last
    }

    pub(crate) fn file_id(&self) -> Option<FileId> {
        self.file.file
    }

    pub(crate) fn preallocate(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.file.preallocate(disk).map(|_| ())
    }

    /// Drops entries at or after `offset`.
    pub(crate) fn truncate_to(&mut self, disk: &mut dyn Disk, offset: i64) -> Result<(), DiskError> {
        let kept = self
            .file
            .partition_point(disk, |entry| self.decode(entry).offset() < offset)?;
        self.file.truncate(disk, kept)?;
        self.last = self.entry_before(disk, kept)?;
        self.preallocate(disk)
    }

    pub(crate) fn write_due(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.file.write_due(disk)
    }

    pub(crate) fn finish(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.file.finish(disk)
    }

    pub(crate) fn size_in_bytes(&self) -> u64 {
        self.file.size_in_bytes()
    }

    /// Clears all entries before a rebuild.
    pub(crate) fn reset(&mut self) {
        self.last = E::start(self.base_offset);
        self.file.start_over();
    }

    pub(crate) fn close(&mut self, disk: &mut dyn Disk) {
        self.file.close(disk);
    }

    /// The entry before a slot, or the segment's start for slot 0.
    fn entry_before(&self, disk: &dyn Disk, slot: u64) -> Result<E, DiskError> {
        match slot.checked_sub(1) {
            Some(slot) => Ok(self.decode(self.file.entry(disk, slot)?)),
            None => Ok(E::start(self.base_offset)),
        }
    }

    fn decode(&self, entry: [u8; BYTES]) -> E {
        E::decode(self.base_offset, entry)
    }
}

/// `.index`: relative offset and position, each 4 bytes.
pub(super) type OffsetIndex = Index<OffsetPosition, 8>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct OffsetPosition {
    pub offset: i64,
    pub position: u64,
}

impl Entry<8> for OffsetPosition {
    fn start(base_offset: i64) -> Self {
        OffsetPosition { offset: base_offset, position: 0 }
    }

    fn decode(base_offset: i64, bytes: [u8; 8]) -> Self {
        let relative = i32::from_be_bytes(std::array::from_fn(|i| bytes[i]));
        let position = i32::from_be_bytes(std::array::from_fn(|i| bytes[4 + i]));
        OffsetPosition {
            offset: base_offset.wrapping_add(i64::from(relative)),
            position: u64::try_from(position).unwrap_or(0),
        }
    }

    fn offset(self) -> i64 {
        self.offset
    }
}

impl OffsetIndex {
    pub(crate) fn is_full(&self) -> bool {
        self.file.entries() >= self.file.entries_max
    }

    /// Whether the offset, relative to the base offset, fits in an entry.
    pub(crate) fn can_append(&self, offset: i64) -> bool {
        relative(self.base_offset, offset).is_some()
    }

    /// Appends an entry, unless its offset does not increase or it does not fit. The log rolls before an entry would
    /// overflow.
    pub(crate) fn append(&mut self, offset: i64, position: u64) {
        let is_increasing = self.file.entries() == 0 || offset > self.last.offset;
        if !is_increasing {
            return;
        }
        let Some(relative) = relative(self.base_offset, offset) else { return };
        let Ok(position) = i32::try_from(position) else { return };

        let mut entry = [0; 8];
        entry[..4].copy_from_slice(&relative.to_be_bytes());
        entry[4..].copy_from_slice(&position.to_be_bytes());
        self.file.push(entry);
        self.last = self.decode(entry);
    }

    /// The last entry at or before `offset`, or the segment's start.
    pub(crate) fn lookup(&self, disk: &dyn Disk, offset: i64) -> Result<OffsetPosition, DiskError> {
        // Most readers are at the end of the log.
        if self.file.entries() == 0 || offset >= self.last.offset {
            return Ok(self.last);
        }

        let slot = self
            .file
            .partition_point(disk, |entry| self.decode(entry).offset <= offset)?;
        self.entry_before(disk, slot)
    }

    /// The offset of the first entry at or after a file position.
    pub(crate) fn offset_after(&self, disk: &dyn Disk, position: u64) -> Result<Option<i64>, DiskError> {
        if self.file.entries() == 0 || position > self.last.position {
            return Ok(None);
        }

        let mut slot = self
            .file
            .partition_point(disk, |entry| self.decode(entry).position < position)?;
        // Kafka's binary search skips an exact match in the first entry, which shows in Fetch responses.
        if slot == 0 && self.decode(self.file.entry(disk, 0)?).position == position {
            slot = 1;
        }

        if slot >= self.file.entries() {
            return Ok(None);
        }
        Ok(Some(self.decode(self.file.entry(disk, slot)?).offset))
    }
}

/// `.timeindex`: timestamp (8 bytes) and relative offset (4).
pub(super) type TimeIndex = Index<TimestampOffset, 12>;

/// A timestamp and the last offset of the batch that has it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct TimestampOffset {
    pub timestamp: i64,
    pub offset: i64,
}

impl Entry<12> for TimestampOffset {
    fn start(base_offset: i64) -> Self {
        TimestampOffset { timestamp: -1, offset: base_offset }
    }

    fn decode(base_offset: i64, bytes: [u8; 12]) -> Self {
        let relative = i32::from_be_bytes(std::array::from_fn(|i| bytes[8 + i]));
        TimestampOffset {
            timestamp: i64::from_be_bytes(std::array::from_fn(|i| bytes[i])),
            offset: base_offset.wrapping_add(i64::from(relative)),
        }
    }

    fn offset(self) -> i64 {
        self.offset
    }
}

impl TimeIndex {
    /// Full one entry early: the last slot is reserved for the entry that is written when the segment becomes inactive.
    pub(crate) fn is_full(&self) -> bool {
        self.file.entries() + 1 >= self.file.entries_max
    }

    /// Appends an entry if its timestamp is larger than the last one's.
    pub(crate) fn maybe_append(&mut self, at: TimestampOffset) {
        let fits = self.file.entries() < self.file.entries_max;
        let is_increasing =
            at.timestamp > self.last.timestamp && (self.file.entries() == 0 || at.offset >= self.last.offset);
        if let Some(relative) = relative(self.base_offset, at.offset)
            && fits
            && is_increasing
        {
            let mut entry = [0; 12];
            entry[..8].copy_from_slice(&at.timestamp.to_be_bytes());
            entry[8..].copy_from_slice(&relative.to_be_bytes());
            self.file.push(entry);
            self.last = at;
        }
    }

    /// The last entry whose timestamp is at most `timestamp`, or (−1, base offset).
    pub(crate) fn lookup(&self, disk: &dyn Disk, timestamp: i64) -> Result<TimestampOffset, DiskError> {
        let slot = self
            .file
            .partition_point(disk, |entry| self.decode(entry).timestamp <= timestamp)?;
        self.entry_before(disk, slot)
    }
}

fn relative(base_offset: i64, offset: i64) -> Option<i32> {
    offset
        .checked_sub(base_offset)
        .and_then(|delta| i32::try_from(delta).ok())
        .filter(|delta| *delta >= 0)
}
