//! The storage that all indexes share: a file of sorted entries of one size.
//!
//! A *slot* is the number of an entry, counted from 0. A new entry is *pending* in memory until it is written. Written
//! entries are not cached, and are found by binary search in the file. While its segment is active, the file may be
//! preallocated, and is then longer than its entries.

use bytes::Bytes;

use crate::protocol::disk::{Disk, DiskError, FileId};

/// An index with at most this many entries writes each new one at once. A larger index belongs to a busy log, where a
/// write for each entry would cost 7% of a produce request.
const WRITTEN_SINGLY_MAX: u64 = 256;
/// How many entries a larger index collects for one write.
const ENTRIES_PER_WRITE: u64 = 64;
/// A binary search reads the rest of its range at once when that is no larger than this.
const SEARCH_BLOCK_BYTES: u64 = 4096;

/// A file of entries of one size.
#[derive(Debug, Clone)]
pub(super) struct EntryFile<const ENTRY_BYTES: usize> {
    path: String,
    /// Opened on first use, as Kafka's are.
    pub file: Option<FileId>,
    /// The number of entries, including the pending ones.
    entries: u64,
    /// The number of entries for which [`EntryFile::preallocate`] makes room.
    pub entries_max: u64,
    /// The last entries, which are not in the file yet.
    pending: Vec<u8>,
}

impl<const ENTRY_BYTES: usize> EntryFile<ENTRY_BYTES> {
    const SIZE: u64 = ENTRY_BYTES as u64;

    pub(crate) fn new(path: String, bytes_max: u64) -> Self {
        EntryFile { path, file: None, entries: 0, entries_max: bytes_max / Self::SIZE, pending: Vec::new() }
    }

    /// Opens the file if it exists. Its whole length counts as entries: it was trimmed when it became inactive.
    pub(crate) fn load(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        if disk.exists(&self.path) {
            let file = disk.open_existing(&self.path)?;
            self.file = Some(file);
            self.entries = disk.len(file)? / Self::SIZE;
        }
        Ok(())
    }

    /// Makes room for `entries_max` entries.
    pub(crate) fn preallocate(&mut self, disk: &mut dyn Disk) -> Result<FileId, DiskError> {
        let file = match self.file {
            Some(file) => file,
            None => disk.open_or_create(&self.path)?,
        };

        let len = self.entries_max.max(self.entries) * Self::SIZE;
        if self.file.is_none() || disk.len(file)? != len {
            disk.set_len(file, len)?;
        }
        self.file = Some(file);
        Ok(file)
    }

    /// Whether the file is open and does not end in a partial entry.
    pub(crate) fn has_whole_entries(&self, disk: &dyn Disk) -> Result<bool, DiskError> {
        match self.file {
            Some(file) => Ok(disk.len(file)? % Self::SIZE == 0),
            None => Ok(false),
        }
    }

    pub(crate) fn entries(&self) -> u64 {
        self.entries
    }

    fn written_entries(&self) -> u64 {
        self.entries - self.pending.len() as u64 / Self::SIZE
    }

    pub(crate) fn size_in_bytes(&self) -> u64 {
        self.entries * Self::SIZE
    }

    /// Adds an entry in memory, so that many entries cost one write.
    pub(crate) fn push(&mut self, entry: [u8; ENTRY_BYTES]) {
        self.pending.extend_from_slice(&entry);
        self.entries += 1;
    }

    /// Writes the pending entries. A large index waits until it has [`ENTRIES_PER_WRITE`] of them, so a crash can lose
    /// entries: use this only for an index that recovery rebuilds.
    pub(crate) fn write_due(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        let pending_entries = self.entries - self.written_entries();
        let is_due = self.entries <= WRITTEN_SINGLY_MAX || pending_entries >= ENTRIES_PER_WRITE;
        if is_due { self.write_pending(disk) } else { Ok(()) }
    }

    pub(crate) fn write_pending(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        let pending = std::mem::take(&mut self.pending);
        if pending.is_empty() {
            return Ok(());
        }

        let file = match self.file {
            Some(file) => file,
            None => self.preallocate(disk)?,
        };
        disk.write_at(file, self.size_in_bytes() - pending.len() as u64, &pending)
    }

    /// The entry with index `slot`, from memory if it is still pending.
    pub(crate) fn entry(&self, disk: &dyn Disk, slot: u64) -> Result<[u8; ENTRY_BYTES], DiskError> {
        let entry = match slot.checked_sub(self.written_entries()) {
            Some(pending_index) => self.pending.as_chunks().0.get(pending_index as usize).copied(),
            None => self.read(disk, slot, 1)?.first_chunk().copied(),
        };
        entry.ok_or_else(|| self.truncated(slot))
    }

    fn read(&self, disk: &dyn Disk, slot: u64, count: u64) -> Result<Bytes, DiskError> {
        let file = self.file.ok_or_else(|| self.truncated(slot))?;
        let bytes = disk.read(file, slot * Self::SIZE, count * Self::SIZE)?;
        let whole = bytes.len() as u64 / Self::SIZE;
        if whole < count { Err(self.truncated(slot + whole)) } else { Ok(bytes) }
    }

    /// The error for an entry that the file should have, but lacks.
    fn truncated(&self, slot: u64) -> DiskError {
        DiskError::Io { path: self.path.clone(), message: format!("entry {slot} is cut") }
    }

    /// How many entries at the front satisfy `holds`, which is true up to some entry and false from there on.
    pub(crate) fn partition_point(
        &self,
        disk: &dyn Disk,
        holds: impl Fn([u8; ENTRY_BYTES]) -> bool,
    ) -> Result<u64, DiskError> {
        let count_holding = |bytes: &[u8]| bytes.as_chunks().0.partition_point(|entry| holds(*entry)) as u64;
        let mut low = 0;
        let mut high = self.written_entries();

        // The pending entries come last, so if one of them satisfies `holds`, all written entries do.
        let pending_holding = count_holding(&self.pending);
        if pending_holding > 0 {
            return Ok(self.written_entries() + pending_holding);
        }

        while (high - low) * Self::SIZE > SEARCH_BLOCK_BYTES {
            let middle = low + (high - low) / 2;
            if holds(self.entry(disk, middle)?) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if low == high {
            return Ok(low);
        }
        Ok(low + count_holding(&self.read(disk, low, high - low)?))
    }

    /// Forgets all entries. The new ones overwrite them, which is cheaper than freeing and allocating the file's
    /// blocks. [`EntryFile::finish`] must follow.
    pub(crate) fn start_over(&mut self) {
        self.pending.clear();
        self.entries = 0;
    }

    /// Keeps the first `entries`, and cuts the file after them.
    pub(crate) fn truncate(&mut self, disk: &mut dyn Disk, entries: u64) -> Result<(), DiskError> {
        self.write_pending(disk)?;
        self.entries = entries;
        match self.file {
            Some(file) => disk.set_len(file, self.entries * Self::SIZE),
            None => Ok(()),
        }
    }

    /// Completes the file of a segment that is no longer appended to. It is created even if it has no entries.
    pub(crate) fn finish(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.write_pending(disk)?;
        if self.file.is_none() {
            self.file = Some(disk.open_or_create(&self.path)?);
        }
        self.truncate(disk, self.entries)
    }

    pub(crate) fn close(&mut self, disk: &mut dyn Disk) {
        if let Some(file) = self.file.take() {
            disk.close(file);
        }
    }
}
