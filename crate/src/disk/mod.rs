//! Storage as the core sees it: named files in directories, behind one trait.
//!
//! Append, read, truncate, list and remove are synchronous (they meet the page cache, as in Kafka's own log layer);
//! fsync is an effect with a completion. The memory disk knows what is *written* and what is *flushed*.

mod memory;
#[cfg(target_arch = "wasm32")]
pub(crate) mod wasm_memory;

use std::sync::Arc;

use bytes::Bytes;

pub use memory::MemoryDisk;

/// An open file of a [`Disk`]; valid until the disk is dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FileId(pub u32);

/// Why a disk operation failed, and at which path.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DiskError {
    /// ENOSPC, and EFBIG, which a file-size limit gives.
    Full {
        path: String,
    },
    NotFound {
        path: String,
    },
    /// Another process holds the directory.
    Locked {
        path: String,
    },
    Io {
        path: String,
        message: String,
    },
}

/// The message of an [`DiskError::Io`] that says nothing about the state of the disk.
pub(crate) const OUT_OF_DESCRIPTORS: &str = "too many open files; allow more with `ulimit -n`";

impl DiskError {
    pub(crate) fn is_out_of_descriptors(&self) -> bool {
        matches!(self, DiskError::Io { message, .. } if message == OUT_OF_DESCRIPTORS)
    }

    pub fn path(&self) -> &str {
        match self {
            DiskError::Full { path }
            | DiskError::NotFound { path }
            | DiskError::Locked { path }
            | DiskError::Io { path, .. } => path,
        }
    }
}

impl std::fmt::Display for DiskError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            DiskError::Full { path } => write!(f, "{path}: no space left (or the file-size limit is reached)"),
            DiskError::NotFound { path } => write!(f, "{path}: no such file"),
            DiskError::Locked { path } => write!(f, "{path}: another process is using this directory"),
            DiskError::Io { path, message } => write!(f, "{path}: {message}"),
        }
    }
}

impl std::error::Error for DiskError {}

/// Bytes of a file that are not read until they are sent. Holds its file open, so a removed file still serves it.
#[derive(Debug, Clone)]
pub struct FileRange {
    pub source: Arc<dyn RangeSource>,
    pub position: u64,
    pub len: u64,
}

impl PartialEq for FileRange {
    fn eq(&self, other: &FileRange) -> bool {
        Arc::ptr_eq(&self.source, &other.source) && self.position == other.position && self.len == other.len
    }
}

impl Eq for FileRange {}

/// Something that can fill a buffer from a position: an open file. `Any`, so that a shell can recognise its own disk's
/// files and leave the copying to the kernel.
pub trait RangeSource: std::any::Any + std::fmt::Debug + Send + Sync {
    fn read_at(&self, position: u64, into: &mut [u8]) -> Result<(), DiskError>;
}

/// What a read gives, and a piece of what is sent: bytes, or a range that can go to the socket uncopied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Slice {
    Bytes(Bytes),
    File(FileRange),
}

impl Default for Slice {
    fn default() -> Slice {
        Slice::Bytes(Bytes::new())
    }
}

impl Slice {
    pub fn size_in_bytes(&self) -> u64 {
        match self {
            Slice::Bytes(bytes) => bytes.len() as u64,
            Slice::File(range) => range.len,
        }
    }

    /// The bytes in memory; a file range is read.
    pub fn to_bytes(&self) -> Result<Bytes, DiskError> {
        match self {
            Slice::Bytes(bytes) => Ok(bytes.clone()),
            Slice::File(range) => {
                let mut into = vec![0; range.len as usize];
                range.source.read_at(range.position, &mut into)?;
                Ok(into.into())
            }
        }
    }
}

/// A directory tree of append-mostly files. Paths are relative to its root, with `/`. One that begins with `/` lies in
/// another directory that the disk holds too, for nodes with several.
///
/// What a call has written survives the death of the process. A power cut keeps only the bytes that were flushed or
/// written by [`Disk::replace`]. It also loses a new file altogether, unless the file or its directory was flushed.
/// Removing and renaming are durable when the call returns.
///
/// The `_deferred` methods let a disk leave the slow part to another thread. That part is complete before a later flush of
/// the same directory, or of any file in it, returns. A replacement does not become durable before a flush that was deferred
/// earlier in its directory.
pub trait Disk {
    /// Opens a file, creating it and its directories if `create`. At most one open file per path writes.
    fn open(&mut self, path: &str, create: bool) -> Result<FileId, DiskError>;
    fn len(&self, file: FileId) -> Result<u64, DiskError>;
    /// Appends all of `parts`, one after the other, or nothing: on error the file is cut back to its former length.
    /// Several parts, so that a batch with a patched header is written without copying its records.
    fn append(&mut self, file: FileId, parts: &[&[u8]]) -> Result<(), DiskError>;
    /// [`Disk::append`] for bytes that nothing else on the disk depends on. The write may wait for further appends, but not
    /// beyond the node's next send. If it then fails, the node is stopped.
    fn append_buffered(&mut self, file: FileId, header: &[u8], records: Bytes) -> Result<(), DiskError> {
        self.append(file, &[header, &records])
    }
    /// Overwrites in place, growing the file if need be (index files are preallocated).
    fn write_at(&mut self, file: FileId, position: u64, bytes: &[u8]) -> Result<(), DiskError>;
    /// Reads `len` bytes into memory; fewer only at the end of the file.
    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError>;
    /// Like `read`, but may stay in the file until it is sent.
    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError>;
    /// Cuts, or extends with zeros that take no space until they are overwritten.
    fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError>;
    /// Blocks until the file and its name are on stable storage. For shells, and for nodes that start or stop: between the two a
    /// node asks for a flush by [`crate::node::EffectKind::Flush`] and goes on.
    fn flush(&mut self, file: FileId) -> Result<(), DiskError>;
    /// Blocks until the names of the files in a directory are on stable storage, but not their contents.
    fn flush_directory(&mut self, _directory: &str) -> Result<(), DiskError> {
        Ok(())
    }
    /// The names in a directory, sorted; empty if it does not exist.
    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError>;
    fn exists(&self, path: &str) -> bool;
    /// Whether an existing path is a directory. Only a disk that users can write to needs to tell.
    fn is_directory(&self, _path: &str) -> bool {
        true
    }
    /// Removes a file, or a directory with all that is in it. Open files stay readable. Removing nothing is no error.
    fn remove(&mut self, path: &str) -> Result<(), DiskError>;
    /// Atomic within one directory, replacing what is there. Files or directories.
    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError>;
    /// Puts `bytes` in place of a small file, atomically and durably: written beside it, flushed, renamed, as Kafka
    /// writes its checkpoints.
    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError>;
    fn close(&mut self, file: FileId);
    /// A message for producers, if the disk has a limit for their records and has reached it. Other writes still succeed.
    fn reason_to_reject_records(&self) -> Option<String> {
        None
    }
    /// Bytes in all, and bytes left, of what a directory lies on; `None` if nobody knows.
    fn space(&self, _directory: &str) -> Option<(i64, i64)> {
        None
    }
    /// Whether a flush takes real time. A running broker then asks for those of its partitions by
    /// [`crate::node::EffectKind::Flush`], even if a response has to wait for it.
    fn has_slow_flush(&self) -> bool {
        false
    }
    /// [`Disk::flush`] without the wait. The file may be closed meanwhile.
    fn flush_deferred(&mut self, file: FileId) -> Result<(), DiskError> {
        self.flush(file)
    }
    /// [`Disk::flush_directory`] without the wait. A later flush in a direct subdirectory completes it too. A power cut does
    /// not keep a later change to the directory's names without the earlier ones.
    fn flush_directory_deferred(&mut self, directory: &str) -> Result<(), DiskError> {
        self.flush_directory(directory)
    }
    /// [`Disk::replace`] without the wait. Until it is complete, a crash may keep the old content. A new file survives the
    /// death of the process, but a power cut may lose it or leave it [blank](is_blank).
    fn replace_deferred(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.replace(path, bytes)
    }
    /// [`Disk::rename`], which a power cut may undo until it is complete.
    fn rename_deferred(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.rename(from, to)
    }
    /// [`Disk::remove`], which a power cut may undo until it is complete.
    fn remove_deferred(&mut self, path: &str) -> Result<(), DiskError> {
        self.remove(path)
    }
    /// [`Disk::remove`] at some later time, for large files that nothing refers to any more.
    fn discard(&mut self, path: &str) -> Result<(), DiskError> {
        self.remove(path)
    }
    /// Blocks until what was deferred in a directory and in its direct subdirectories is complete.
    fn finish_deferred(&mut self, _directory: &str) -> Result<(), DiskError> {
        Ok(())
    }
}

/// Whether a file is what a power cut leaves of a new one before its first flush: empty, or on some file systems zeros.
pub fn is_blank(content: &[u8]) -> bool {
    content.iter().all(|byte| *byte == 0)
}

/// Reads a whole small file. `NotFound` if it does not exist.
pub fn read_file(disk: &mut dyn Disk, path: &str) -> Result<Bytes, DiskError> {
    let file = disk.open(path, false)?;
    let bytes = disk.len(file).and_then(|len| disk.read(file, 0, len));
    disk.close(file);
    bytes
}
