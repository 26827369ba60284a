//! A file that the node has open. It has a descriptor only while it is in use or in the cache.

use std::fs::File;
use std::io::{self, ErrorKind, IoSlice};
use std::sync::Arc;

use bytes::Bytes;

use super::descriptors::{Descriptor, Pinned};
use super::directory::Directory;
use crate::native::os::{self, FileExt};
use crate::protocol::disk::{DiskError, RangeSource};

/// Files of at least this length are preallocated, which makes appends cheaper and allows them to be buffered.
const PREALLOCATE_FROM_BYTES: u64 = 4 << 20;
/// The space that a file holds beyond its end is at most this, and at most a sixteenth of its length.
const PREALLOCATED_BYTES_MAX: u64 = 4 << 20;

#[derive(Debug, Clone)]
pub(super) struct Location {
    pub directory: Arc<Directory>,
    pub name: Arc<str>,
}

impl Location {
    pub(crate) fn error(&self, error: io::Error) -> DiskError {
        self.directory.error(&self.name, error)
    }
}

#[derive(Debug)]
pub(super) struct OpenFile {
    pub location: Location,
    pub len: u64,
    pub preallocated: Preallocated,
    /// The descriptor of a file that was removed. Such a file cannot be reopened, so it keeps its descriptor here.
    pub removed: Option<Arc<Descriptor>>,
}

/// The latest attempt to allocate blocks beyond a file's end.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Preallocated {
    end: u64,
    has_succeeded: bool,
}

impl OpenFile {
    pub(crate) fn share(&self, descriptor: Arc<Descriptor>) -> Arc<SharedFile> {
        Arc::new(SharedFile { descriptor: Pinned::new(descriptor), location: self.location.clone() })
    }

    pub(crate) fn append(&mut self, file: &File, parts: &[&[u8]]) -> io::Result<()> {
        let bytes = parts.iter().map(|part| part.len() as u64).sum();
        self.preallocate(file, bytes);
        write_all_at(file, self.len, parts)?;
        self.len += bytes;
        Ok(())
    }

    /// Allocates more blocks if the file is large and `bytes` more bytes would not fit. Returns whether the blocks for
    /// these bytes are allocated.
    pub(crate) fn preallocate(&mut self, file: &File, bytes: u64) -> bool {
        let needed = self.len + bytes;
        if needed > self.preallocated.end.max(PREALLOCATE_FROM_BYTES) {
            let end = needed + (needed / 16).min(PREALLOCATED_BYTES_MAX);
            self.preallocated = Preallocated { end, has_succeeded: os::preallocate(file, self.len..end).is_ok() };
        }
        self.preallocated.has_succeeded
    }
}

fn write_all_at(file: &File, mut position: u64, parts: &[impl AsRef<[u8]>]) -> io::Result<()> {
    let mut slices: Vec<IoSlice<'_>> = parts.iter().map(|part| IoSlice::new(part.as_ref())).collect();
    let mut left = slices.as_mut_slice();
    // Advancing by 0 skips empty parts at the start.
    IoSlice::advance_slices(&mut left, 0);
    while !left.is_empty() {
        match os::write_vectored_at(file, left, position) {
            Ok(0) => return Err(ErrorKind::WriteZero.into()),
            Ok(written) => {
                position += written as u64;
                IoSlice::advance_slices(&mut left, written);
            }
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Keeps a file's descriptor open, for another thread or for a response that is not yet sent.
#[derive(Debug)]
pub struct SharedFile {
    descriptor: Pinned,
    location: Location,
}

impl SharedFile {
    /// The underlying file, for `sendfile`.
    pub fn file(&self) -> &File {
        self.descriptor.file()
    }

    pub(super) fn write_at(&self, position: u64, parts: &[Bytes]) -> Result<(), DiskError> {
        write_all_at(self.file(), position, parts).map_err(|error| self.location.error(error))
    }

    /// Blocks until the file's bytes and its name are on stable storage.
    pub fn flush(&self) -> Result<(), DiskError> {
        self.location
            .directory
            .flush_file(&self.location.name, Some(self.file()))
    }
}

impl RangeSource for SharedFile {
    fn read_at(&self, position: u64, into: &mut [u8]) -> Result<(), DiskError> {
        self.file()
            .read_exact_at(into, position)
            .map_err(|error| self.location.error(error))
    }
}
