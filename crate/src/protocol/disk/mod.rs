//! The storage interface: named files in directories, behind the [`Disk`] trait.
//!
//! Append, read, truncate, list and remove are synchronous, because they go through the page cache, as in Kafka's log
//! layer. An fsync is an effect that completes asynchronously. [`MemoryDisk`] tracks written and flushed data
//! separately.

mod content;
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
    /// ENOSPC, or EFBIG from a file-size limit.
    Full {
        path: String,
    },
    NotFound {
        path: String,
    },
    /// Another process has locked the directory.
    Locked {
        path: String,
    },
    Io {
        path: String,
        message: String,
    },
}

/// The message of a [`DiskError::Io`] caused by the file descriptor limit, which does not indicate a disk failure.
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

/// A range of a file that is not read until it is sent. It keeps the file open, so it stays valid if the file is
/// removed.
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

/// An open file that supports positional reads. It extends `Any` so that a shell can recognize its own disk's files and
/// let the kernel copy them to a socket.
pub trait RangeSource: std::any::Any + std::fmt::Debug + Send + Sync {
    fn read_at(&self, position: u64, into: &mut [u8]) -> Result<(), DiskError>;
}

/// The result of a read, or a chunk of a send: bytes in memory, or a file range for zero-copy transfer.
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

    /// The bytes in all the chunks of a send.
    pub(crate) fn total_size(chunks: &[Slice]) -> u64 {
        chunks.iter().map(Slice::size_in_bytes).sum()
    }

    /// Returns the bytes, reading them from the file if necessary.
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

/// A directory tree of append-mostly files. Paths are relative to its root and separated by `/`. A path that starts
/// with `/` is in an additional root directory, for nodes that have several.
///
/// Written data survives a process crash. A power cut keeps only the bytes that were flushed or written by
/// [`Disk::replace`]. It also loses a new file altogether, unless the file or its directory was flushed. Removing and
/// renaming are durable when the call returns.
///
/// # Deferred work
///
/// The `_deferred` methods may return early, and leave the slow part (the fsync) to another thread. Each defaults to
/// its blocking form, so a simple disk implements none of them. A disk that does defer work guarantees this order:
///
/// - A later flush of the same directory, or of any file in it, returns only when the deferred work is complete. So
///   does [`Disk::finish_deferred`].
/// - A replaced file does not become durable before a flush that was deferred earlier in its directory.
pub trait Disk {
    /// Opens a file, creating it and its directories if `create` is set. At most one handle per path may write.
    /// Callers use [`Disk::open_existing`] or [`Disk::open_or_create`], which name the choice.
    fn open(&mut self, path: &str, create: bool) -> Result<FileId, DiskError>;

    fn open_existing(&mut self, path: &str) -> Result<FileId, DiskError> {
        self.open(path, /* create */ false)
    }

    fn open_or_create(&mut self, path: &str) -> Result<FileId, DiskError> {
        self.open(path, /* create */ true)
    }

    fn len(&self, file: FileId) -> Result<u64, DiskError>;
    /// Appends all of `parts` in order. On error, the file is truncated to its previous length. Taking several parts
    /// lets a batch with a patched header be written without copying its records.
    fn append(&mut self, file: FileId, parts: &[&[u8]]) -> Result<(), DiskError>;
    /// [`Disk::append`] for bytes that nothing else on the disk depends on. The write may be buffered with later
    /// appends, but not beyond the node's next send. If it then fails, the node is stopped.
    fn append_buffered(&mut self, file: FileId, header: &[u8], records: Bytes) -> Result<(), DiskError> {
        self.append(file, &[header, &records])
    }
    /// Overwrites in place, growing the file if need be (index files are preallocated).
    fn write_at(&mut self, file: FileId, position: u64, bytes: &[u8]) -> Result<(), DiskError>;
    /// Reads `len` bytes into memory; fewer only at the end of the file.
    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError>;
    /// Like `read`, but may return a file range that is not read until it is sent.
    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError>;
    /// Truncates the file, or extends it with zeros that take no space until they are overwritten.
    fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError>;
    /// Blocks until the file and its directory entry are on stable storage. For shells, and for nodes during startup
    /// and shutdown. A running node uses the asynchronous [`crate::protocol::node::EffectKind::Flush`] instead.
    fn flush(&mut self, file: FileId) -> Result<(), DiskError>;
    /// Blocks until the names of the files in a directory are on stable storage, but not their contents.
    fn flush_directory(&mut self, _directory: &str) -> Result<(), DiskError> {
        Ok(())
    }

    // --- paths ---

    /// The names in a directory, sorted; empty if it does not exist.
    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError>;
    fn exists(&self, path: &str) -> bool;
    /// Whether an existing path is a directory. Only disks that users can write to need to override this.
    fn is_directory(&self, _path: &str) -> bool {
        true
    }
    /// Removes a file, or a directory recursively. Open files stay readable. A missing path is not an error.
    fn remove(&mut self, path: &str) -> Result<(), DiskError>;
    /// Renames a file or directory, replacing the target. Atomic within one directory.
    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError>;
    /// Replaces the content of a small file atomically and durably. Like Kafka's checkpoints, it is written to a
    /// temporary file, flushed and renamed.
    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError>;
    fn close(&mut self, file: FileId);

    // --- properties of the disk ---

    /// A message for producers, if the disk has a limit for their records and has reached it. Other writes still
    /// succeed.
    fn reason_to_reject_records(&self) -> Option<String> {
        None
    }
    /// The total and free bytes of the file system that holds a directory; `None` if unknown.
    fn space(&self, _directory: &str) -> Option<(i64, i64)> {
        None
    }
    /// Whether a flush takes real time. If so, a running broker flushes its partitions with
    /// [`crate::protocol::node::EffectKind::Flush`], even if a response has to wait for the flush.
    fn has_slow_flush(&self) -> bool {
        false
    }

    // --- deferred work ---

    /// [`Disk::flush`] without the wait. The file may be closed meanwhile.
    fn flush_deferred(&mut self, file: FileId) -> Result<(), DiskError> {
        self.flush(file)
    }
    /// [`Disk::flush_directory`] without the wait. A later flush in a direct subdirectory completes it too. Changes to
    /// the directory's names become durable in order: if a power cut keeps one, it keeps all earlier ones.
    fn flush_directory_deferred(&mut self, directory: &str) -> Result<(), DiskError> {
        self.flush_directory(directory)
    }
    /// [`Disk::replace`] without the wait. Until it is complete, a crash may keep the old content. A new file survives
    /// a process crash, but a power cut may lose it or leave it [blank](is_blank).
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

/// Whether the content is empty or all zeros, as a power cut can leave a new file that was never flushed.
pub fn is_blank(content: &[u8]) -> bool {
    content.iter().all(|byte| *byte == 0)
}

/// Reads a whole small file. `NotFound` if it does not exist.
pub fn read_file(disk: &mut dyn Disk, path: &str) -> Result<Bytes, DiskError> {
    let file = disk.open_existing(path)?;
    let bytes = disk.len(file).and_then(|len| disk.read(file, 0, len));
    disk.close(file);
    bytes
}
