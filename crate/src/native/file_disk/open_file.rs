//! A file that the node has open. It has a descriptor only while it is in use or in the cache.

use std::fs::File;
use std::io::{self, ErrorKind, IoSlice};
use std::sync::Arc;

use super::descriptors::{Descriptor, Pinned};
use super::directory::Directory;
use crate::disk::{DiskError, RangeSource};
use crate::native::os::{self, FileExt};

/// From this length on, a file gets its blocks ahead of the appends, which makes those a third cheaper on ext4.
const PREALLOCATE_FROM_BYTES: u64 = 4 << 20;
/// The space that a file holds beyond its end is at most this, and at most a sixteenth of its length.
const PREALLOCATED_BYTES_MAX: u64 = 4 << 20;

#[derive(Debug, Clone)]
pub(super) struct Location {
    pub directory: Arc<Directory>,
    pub name: Arc<str>,
}

impl Location {
    pub fn error(&self, error: io::Error) -> DiskError {
        self.directory.error(&self.name, error)
    }
}

#[derive(Debug)]
pub(super) struct OpenFile {
    pub location: Location,
    pub len: u64,
    /// Where the preallocated space ends, if there is any.
    pub allocated: u64,
    /// A file that was removed cannot be reopened, so it keeps its descriptor.
    pub removed: Option<Arc<Descriptor>>,
}

impl OpenFile {
    pub fn share(&self, descriptor: Arc<Descriptor>) -> Arc<SharedFile> {
        Arc::new(SharedFile { descriptor: Pinned::new(descriptor), location: self.location.clone() })
    }

    pub fn append(&mut self, file: &File, parts: &[&[u8]]) -> io::Result<()> {
        self.preallocate(file, parts.iter().map(|part| part.len() as u64).sum());
        let mut slices: Vec<IoSlice<'_>> = parts.iter().map(|part| IoSlice::new(part)).collect();
        let mut left = slices.as_mut_slice();
        IoSlice::advance_slices(&mut left, 0);
        let mut written = 0;
        while !left.is_empty() {
            match os::write_vectored_at(file, left, self.len + written) {
                Ok(0) => return Err(ErrorKind::WriteZero.into()),
                Ok(n) => {
                    written += n as u64;
                    IoSlice::advance_slices(&mut left, n);
                }
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        self.len += written;
        Ok(())
    }

    fn preallocate(&mut self, file: &File, appended_bytes: u64) {
        let end = self.len + appended_bytes;
        if end > self.allocated.max(PREALLOCATE_FROM_BYTES) {
            self.allocated = end + (end / 16).min(PREALLOCATED_BYTES_MAX);
            // It only saves time. If the disk is full, the write reports that.
            let _ = os::preallocate(file, self.len..self.allocated);
        }
    }
}

/// Keeps a file's descriptor open, for another thread or for a response that is not yet sent.
#[derive(Debug)]
pub struct SharedFile {
    descriptor: Pinned,
    location: Location,
}

impl SharedFile {
    /// The file, for a kernel that copies from it to a socket by itself.
    pub fn file(&self) -> &File {
        self.descriptor.file()
    }

    /// Blocks until the file's bytes and its name are on stable storage.
    pub fn flush(&self) -> Result<(), DiskError> {
        self.location.directory.flush_file(&self.location.name, Some(self.file()))
    }
}

impl RangeSource for SharedFile {
    fn read_at(&self, position: u64, into: &mut [u8]) -> Result<(), DiskError> {
        self.file().read_exact_at(into, position).map_err(|error| self.location.error(error))
    }
}
