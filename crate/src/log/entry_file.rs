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
}

impl<const ENTRY_BYTES: usize> EntryFile<ENTRY_BYTES> {
    const SIZE: u64 = ENTRY_BYTES as u64;

    pub fn new(path: String, bytes_max: u64) -> Self {
        EntryFile { path, file: None, entries: 0, entries_max: bytes_max / Self::SIZE }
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

    pub fn push(&mut self, disk: &mut dyn Disk, entry: [u8; ENTRY_BYTES]) -> Result<(), DiskError> {
        let file = match self.file {
            Some(file) => file,
            None => self.preallocate(disk)?,
        };
        disk.write_at(file, self.entries * Self::SIZE, &entry)?;
        self.entries += 1;
        Ok(())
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

    pub fn close(&mut self, disk: &mut dyn Disk) {
        if let Some(file) = self.file.take() {
            disk.close(file);
        }
    }
}
