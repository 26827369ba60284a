//! The disk of a native node: files below its log directories, which it holds alone.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{File, OpenOptions};
use std::io::{ErrorKind, IoSlice, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;

use super::os::{self, FileExt, sync_directory};
use super::power_cut::FlushLog;
use crate::disk::{Disk, DiskError, FileId, FileRange, RangeSource, Slice};

/// Kafka's name for the file whose lock keeps a second process out of a log directory.
const LOCK_FILE: &str = ".lock";
/// Where [`Disk::replace`] writes before it renames, as Kafka's CheckpointFile does.
const REPLACEMENT_SUFFIX: &str = ".tmp";

#[derive(Debug)]
pub struct FileDisk {
    root: PathBuf,
    open: BTreeMap<FileId, OpenFile>,
    next_file: u32,
    flush_log: Option<Arc<FlushLog>>,
    /// The log directories. Each lock ends with its file.
    held: Vec<(PathBuf, File)>,
    /// The directories in which a file was opened, until they are removed or renamed.
    directories: BTreeMap<PathBuf, Arc<Directory>>,
    /// With this many files open, further indexes keep no descriptor. Kafka maps its indexes into memory, and so needs
    /// one descriptor for a segment instead of three.
    open_files_plenty: usize,
    /// The files with a [`Descriptor::PerUse`], by path.
    per_use: BTreeSet<(String, FileId)>,
}

/// Tracks whether the names in a directory are durable, so that flushing several files syncs it only once.
#[derive(Debug)]
struct Directory {
    path: PathBuf,
    /// Counts the files opened. Any of them may be new, or left unsynced by a process that was killed.
    opened: AtomicU64,
    /// The value of `opened` before the latest sync.
    synced: AtomicU64,
}

impl Directory {
    fn sync(&self) -> std::io::Result<()> {
        let opened = self.opened.load(Ordering::Acquire);
        if self.synced.load(Ordering::Acquire) < opened {
            match sync_directory(&self.path) {
                // The log was deleted or moved while its flush was queued.
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                synced => synced?,
            }
            self.synced.fetch_max(opened, Ordering::Release);
        }
        Ok(())
    }
}

#[derive(Debug)]
enum Descriptor {
    Kept(Arc<SharedFile>),
    /// The file is opened for each operation.
    PerUse {
        path: String,
        directory: Arc<Directory>,
    },
}

#[derive(Debug)]
struct OpenFile {
    descriptor: Descriptor,
    len: u64,
}

/// An open file that reads, flushes and frames under way keep open.
#[derive(Debug)]
pub struct SharedFile {
    file: File,
    path: String,
    directory: Arc<Directory>,
    flush_log: Option<Arc<FlushLog>>,
}

impl SharedFile {
    /// The file, for a kernel that copies from it to a socket by itself.
    pub fn file(&self) -> &File {
        &self.file
    }

    /// Blocks until the file's bytes and its name are on stable storage.
    pub fn flush(&self) -> Result<(), DiskError> {
        let flush = || {
            let Some(flush_log) = &self.flush_log else { return self.file.sync_data() };
            // What is appended meanwhile may not be on the disk.
            let len = self.file.metadata()?.len();
            self.file.sync_data()?;
            flush_log.note(&self.file, len)
        };
        flush().and_then(|()| self.directory.sync()).map_err(|error| disk_error(&self.path, error))
    }
}

impl RangeSource for SharedFile {
    fn read_at(&self, position: u64, into: &mut [u8]) -> Result<(), DiskError> {
        self.file.read_exact_at(into, position).map_err(|error| disk_error(&self.path, error))
    }
}

impl FileDisk {
    /// Opens a log directory, creating it if need be, and locks it. [`DiskError::Locked`] if another process has it.
    pub fn open(root: &Path) -> Result<FileDisk, DiskError> {
        let held = vec![(root.to_owned(), lock(root)?)];
        Ok(FileDisk {
            root: root.to_owned(),
            open: BTreeMap::new(),
            next_file: 0,
            flush_log: None,
            held,
            directories: BTreeMap::new(),
            open_files_plenty: os::open_file_limit().map_or(usize::MAX, |limit| (limit / 4) as usize),
            per_use: BTreeSet::new(),
        })
    }

    /// The same for another directory, whose files go by their full paths.
    pub fn hold(&mut self, directory: &Path) -> Result<(), DiskError> {
        self.held.push((directory.to_owned(), lock(directory)?));
        Ok(())
    }

    /// Writes down from now on what has been flushed.
    #[must_use]
    pub fn telling_flushes(mut self, flush_log: FlushLog) -> FileDisk {
        self.flush_log = Some(Arc::new(flush_log));
        self
    }

    /// An open file that another thread may flush while this disk goes on.
    pub fn shared(&self, file: FileId) -> Result<Arc<SharedFile>, DiskError> {
        match &self.handle(file)?.descriptor {
            Descriptor::Kept(shared) => Ok(Arc::clone(shared)),
            Descriptor::PerUse { path, directory } => {
                let (file, flush_log) = (self.open_path(path, false)?, self.flush_log.clone());
                Ok(Arc::new(SharedFile { file, path: path.clone(), directory: Arc::clone(directory), flush_log }))
            }
        }
    }

    fn open_path(&self, path: &str, create: bool) -> Result<File, DiskError> {
        let file = OpenOptions::new().read(true).write(true).create(create).open(self.root.join(path));
        file.map_err(|error| disk_error(path, error))
    }

    /// Gives the open files at and below `path` a descriptor of their own, because their names are about to change.
    fn keep_descriptors(&mut self, path: &str) -> Result<(), DiskError> {
        let is_below =
            |name: &str| name.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        let similar = self.per_use.range((path.to_owned(), FileId(0))..).take_while(|(name, _)| name.starts_with(path));
        for entry in similar.filter(|(name, _)| is_below(name)).cloned().collect::<Vec<_>>() {
            self.handle_mut(entry.1)?.descriptor = Descriptor::Kept(self.shared(entry.1)?);
            self.per_use.remove(&entry);
        }
        Ok(())
    }

    fn handle(&self, file: FileId) -> Result<&OpenFile, DiskError> {
        self.open.get(&file).ok_or_else(|| DiskError::NotFound { path: format!("file {}", file.0) })
    }

    fn handle_mut(&mut self, file: FileId) -> Result<&mut OpenFile, DiskError> {
        self.open.get_mut(&file).ok_or_else(|| DiskError::NotFound { path: format!("file {}", file.0) })
    }

    /// A name in a directory is durable once the directory is.
    fn sync_parent(&self, path: &str) -> Result<(), DiskError> {
        let full = self.root.join(path);
        sync_directory(full.parent().unwrap_or(&self.root)).map_err(|error| disk_error(path, error))
    }

    /// The directory of a file that was just opened.
    fn directory_of(&mut self, path: &str) -> Arc<Directory> {
        let mut path = self.root.join(path);
        path.pop();
        let new = |path: &PathBuf| Arc::new(Directory { path: path.clone(), opened: 0.into(), synced: 0.into() });
        let directory = self.directories.entry(path).or_insert_with_key(new);
        directory.opened.fetch_add(1, Ordering::Release);
        Arc::clone(directory)
    }

    /// Only a partition's directory: a log directory that is gone must not come back empty.
    fn create_parent(&self, path: &str) -> Result<(), DiskError> {
        let path_there = self.root.join(path);
        let parent = path_there.parent().filter(|parent| !self.held.iter().any(|(log_dir, _)| log_dir == parent));
        let create = |parent: &Path| {
            std::fs::create_dir(parent)?;
            sync_directory(parent.parent().unwrap_or(&self.root))
        };
        match parent.map(create) {
            Some(Err(error)) if error.kind() != ErrorKind::AlreadyExists => Err(disk_error(path, error)),
            _ => Ok(()),
        }
    }
}

/// Creates a directory if need be, and keeps other processes out of it as long as the file is open.
pub(super) fn lock(directory: &Path) -> Result<File, DiskError> {
    let name = directory.display().to_string();
    std::fs::create_dir_all(directory).map_err(|error| disk_error(&name, error))?;
    let lock = OpenOptions::new().write(true).create(true).truncate(false).open(directory.join(LOCK_FILE));
    let lock = lock.map_err(|error| disk_error(&name, error))?;
    match os::try_lock(&lock) {
        Ok(()) => Ok(lock),
        Err(std::fs::TryLockError::WouldBlock) => Err(DiskError::Locked { path: name }),
        Err(std::fs::TryLockError::Error(error)) => Err(disk_error(&name, error)),
    }
}

impl OpenFile {
    fn append(&mut self, file: &File, parts: &[&[u8]]) -> std::io::Result<()> {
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
}

impl Disk for FileDisk {
    fn open(&mut self, path: &str, create: bool) -> Result<FileId, DiskError> {
        if create {
            self.create_parent(path)?;
        }
        let file = self.open_path(path, create)?;
        let len = file.metadata().map_err(|error| disk_error(path, error))?.len();
        let id = FileId(self.next_file);
        self.next_file += 1;
        if let (Some(flush_log), 0) = (&self.flush_log, len) {
            // It may have the inode of another that is gone.
            flush_log.note(&file, 0).map_err(|error| disk_error(path, error))?;
        }
        let directory = self.directory_of(path);
        let path = path.to_owned();
        let descriptor = if self.open.len() >= self.open_files_plenty && path.ends_with("index") {
            self.per_use.insert((path.clone(), id));
            Descriptor::PerUse { path, directory }
        } else {
            Descriptor::Kept(Arc::new(SharedFile { file, path, directory, flush_log: self.flush_log.clone() }))
        };
        self.open.insert(id, OpenFile { descriptor, len });
        Ok(id)
    }

    fn len(&self, file: FileId) -> Result<u64, DiskError> {
        Ok(self.handle(file)?.len)
    }

    fn append(&mut self, file: FileId, parts: &[&[u8]]) -> Result<(), DiskError> {
        let (shared, open) = (self.shared(file)?, self.handle_mut(file)?);
        open.append(&shared.file, parts).map_err(|error| {
            // What was written before the error must not look like a batch.
            let cut = shared.file.set_len(open.len);
            disk_error(&shared.path, cut.err().unwrap_or(error))
        })
    }

    fn write_at(&mut self, file: FileId, position: u64, bytes: &[u8]) -> Result<(), DiskError> {
        let (shared, open) = (self.shared(file)?, self.handle_mut(file)?);
        let written = shared.file.write_all_at(bytes, position);
        written.map_err(|error| disk_error(&shared.path, error))?;
        open.len = open.len.max(position + bytes.len() as u64);
        Ok(())
    }

    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError> {
        let open = self.handle(file)?;
        let len = len.min(open.len.saturating_sub(position));
        let mut bytes = vec![0; len as usize];
        self.shared(file)?.read_at(position, &mut bytes)?;
        Ok(bytes.into())
    }

    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError> {
        let open = self.handle(file)?;
        let len = len.min(open.len.saturating_sub(position));
        Ok(Slice::File(FileRange { source: self.shared(file)?, position, len }))
    }

    fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError> {
        let (shared, open) = (self.shared(file)?, self.handle_mut(file)?);
        // Beyond its end a file grows by a hole, which takes no space.
        shared.file.set_len(len).map_err(|error| disk_error(&shared.path, error))?;
        open.len = len;
        Ok(())
    }

    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        self.shared(file)?.flush()
    }

    fn flush_directory(&mut self, directory: &str) -> Result<(), DiskError> {
        sync_directory(&self.root.join(directory)).map_err(|error| disk_error(directory, error))
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError> {
        let entries = match std::fs::read_dir(self.root.join(directory)) {
            Ok(entries) => entries,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
            Err(error) => return Err(disk_error(directory, error)),
        };
        let mut names = Vec::new();
        for entry in entries {
            let name = entry.map_err(|error| disk_error(directory, error))?.file_name();
            // The lock is this disk's own; names that are not UTF-8 are nobody's.
            names.extend(name.into_string().ok().filter(|name| name != LOCK_FILE));
        }
        names.sort();
        Ok(names)
    }

    fn exists(&self, path: &str) -> bool {
        self.root.join(path).exists()
    }

    fn remove(&mut self, path: &str) -> Result<(), DiskError> {
        self.keep_descriptors(path)?;
        let full = self.root.join(path);
        self.directories.remove(&full);
        let removed = if full.is_dir() { std::fs::remove_dir_all(&full) } else { std::fs::remove_file(&full) };
        match removed {
            Ok(()) => self.sync_parent(path),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            Err(error) => Err(disk_error(path, error)),
        }
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.keep_descriptors(from)?;
        self.keep_descriptors(to)?;
        self.create_parent(to)?;
        self.directories.remove(&self.root.join(from));
        os::rename(&self.root.join(from), &self.root.join(to)).map_err(|error| disk_error(from, error))?;
        self.sync_parent(to)
    }

    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.create_parent(path)?;
        let beside = format!("{path}{REPLACEMENT_SUFFIX}");
        let write = || {
            let mut file = File::create(self.root.join(&beside))?;
            file.write_all(bytes)?;
            file.sync_all()?;
            self.flush_log.as_ref().map_or(Ok(()), |flush_log| flush_log.note(&file, bytes.len() as u64))
        };
        write().map_err(|error| disk_error(path, error))?;
        self.rename(&beside, path)
    }

    fn space(&self, directory: &str) -> Option<(i64, i64)> {
        let (total, usable) = os::space(&self.root.join(directory)).ok()?;
        Some((total.try_into().ok()?, usable.try_into().ok()?))
    }

    fn close(&mut self, file: FileId) {
        if let Some(OpenFile { descriptor: Descriptor::PerUse { path, .. }, .. }) = self.open.remove(&file) {
            self.per_use.remove(&(path, file));
        }
    }
}

/// A file-size limit (EFBIG) is a full disk to whoever wanted to write.
fn disk_error(path: &str, error: std::io::Error) -> DiskError {
    let path = path.to_owned();
    match error.kind() {
        ErrorKind::NotFound => DiskError::NotFound { path },
        ErrorKind::StorageFull | ErrorKind::FileTooLarge | ErrorKind::QuotaExceeded => DiskError::Full { path },
        _ if os::is_out_of_descriptors(&error) => {
            DiskError::Io { path, message: "too many open files; allow more with `ulimit -n`".to_owned() }
        }
        _ => DiskError::Io { path, message: error.to_string() },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_without_a_descriptor_survives_a_rename_and_a_removal() {
        let directory = tempfile::tempdir().unwrap();
        let mut disk = FileDisk::open(directory.path()).unwrap();
        disk.open_files_plenty = 0;
        let [moved, removed] = ["t-0/0.index", "t-01/0.txnindex"].map(|path| disk.open(path, true).unwrap());
        for file in [moved, removed, moved] {
            disk.append(file, &[b"ab"]).unwrap();
        }
        disk.rename("t-0", "t-0-delete").unwrap();
        assert_eq!(disk.per_use.len(), 1);
        disk.remove("t-01/0.txnindex").unwrap();
        disk.append(moved, &[b"c"]).unwrap();
        assert_eq!(std::fs::read(directory.path().join("t-0-delete/0.index")).unwrap(), b"ababc");
        assert_eq!(disk.read(removed, 0, 9).unwrap(), "ab");
    }
}
