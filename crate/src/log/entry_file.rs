//! The storage that all indexes share. Entries stay in the file and are found by binary search.

use crate::disk::{Disk, DiskError, FileId};

/// A file of entries of one size.
#[derive(Debug, Clone)]
pub(super) struct EntryFile<const ENTRY_BYTES: usize> {
    path: String,
    /// Opened on first use, as Kafka's are.
    pub file: Option<FileId>,
    pub entries: u64,
    pub entries_max: u64,
    /// The last entries, between [`EntryFile::push`] and [`EntryFile::write_pending`]. They cannot be read yet.
    pending: Vec<u8>,
}

impl<const ENTRY_BYTES: usize> EntryFile<ENTRY_BYTES> {
    const SIZE: u64 = ENTRY_BYTES as u64;

    pub fn new(path: String, bytes_max: u64) -> Self {
        EntryFile { path, file: None, entries: 0, entries_max: bytes_max / Self::SIZE, pending: Vec::new() }
    }

    /// Opens the file if it exists. Its whole length counts as entries: it was trimmed when it became inactive.
    pub fn load(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        if disk.exists(&self.path) {
            let file = disk.open(&self.path, false)?;
            self.file = Some(file);
            self.entries = disk.len(file)? / Self::SIZE;
        }
        Ok(())
    }

    /// Makes room for `entries_max` entries.
    pub fn preallocate(&mut self, disk: &mut dyn Disk) -> Result<FileId, DiskError> {
        let file = match self.file {
            Some(file) => file,
            None => disk.open(&self.path, true)?,
        };
        let len = self.entries_max.max(self.entries) * Self::SIZE;
        if self.file.is_none() || disk.len(file)? != len {
            disk.set_len(file, len)?;
        }
        self.file = Some(file);
        Ok(file)
    }

    pub fn has_whole_entries(&self, disk: &dyn Disk) -> Result<bool, DiskError> {
        match self.file {
            Some(file) => Ok(disk.len(file)? % Self::SIZE == 0),
            None => Ok(false),
        }
    }

    pub fn size_in_bytes(&self) -> u64 {
        self.entries * Self::SIZE
    }

    /// Adds an entry in memory, so that many entries cost one write.
    pub fn push(&mut self, entry: [u8; ENTRY_BYTES]) {
        self.pending.extend_from_slice(&entry);
        self.entries += 1;
    }

    pub fn write_pending(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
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

    pub fn entry(&self, disk: &dyn Disk, slot: u64) -> Result<[u8; ENTRY_BYTES], DiskError> {
        let cut = || DiskError::Io { path: self.path.clone(), message: format!("entry {slot} is cut") };
        let bytes = disk.read(self.file.ok_or_else(cut)?, slot * Self::SIZE, Self::SIZE)?;
        bytes.as_ref().try_into().map_err(|_| cut())
    }

    /// How many entries at the front satisfy `holds`, which is true up to some entry and false from there on.
    pub fn partition_point(
        &self,
        disk: &dyn Disk,
        holds: impl Fn([u8; ENTRY_BYTES]) -> bool,
    ) -> Result<u64, DiskError> {
        let (mut low, mut high) = (0, self.entries);
        while low < high {
            let middle = low + (high - low) / 2;
            if holds(self.entry(disk, middle)?) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        Ok(low)
    }

    pub fn trim(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        match self.file {
            Some(file) => disk.set_len(file, self.entries * Self::SIZE),
            None => Ok(()),
        }
    }

    /// Completes the file of a segment that is no longer appended to. It is created even if it has no entries.
    pub fn finish(&mut self, disk: &mut dyn Disk) -> Result<(), DiskError> {
        self.write_pending(disk)?;
        if self.file.is_none() {
            self.file = Some(disk.open(&self.path, true)?);
        }
        self.trim(disk)
    }

    pub fn close(&mut self, disk: &mut dyn Disk) {
        if let Some(file) = self.file.take() {
            disk.close(file);
        }
    }
}
