//! The disk of a native node: the files below its log directories, which it locks.
//!
//! This file implements [`Disk`], whose *deferred* operations return before their fsync. The terms are:
//!
//! - To *finish* a file is to do the fsync that was deferred. The `background` thread does that, unless an operation
//!   needs the file first.
//! - A *staged* file has its new content in `NAME.tmp`. Finishing it also renames that file to `NAME`.
//! - To sync the *names* of a directory is to fsync the directory itself. That makes new, renamed and removed entries
//!   durable.
//! - An *open file* is one for which the node has a [`FileId`]. Its descriptor may be evicted from a cache and is
//!   reopened on demand (`descriptors`), so `ulimit -n` does not limit the number of open files.
//! - A *buffered* append is still in memory (`write_buffer`). Operations that could observe it write the buffer first.
//!
//! `registry` keeps track of the open files and their directories, also through renames and removals. `directory`
//! tracks what is not yet durable.

mod background;
mod descriptors;
mod directory;
mod environment;
mod open_file;
mod registry;
mod write_buffer;

use std::collections::{BTreeMap, HashMap};
use std::fs::{File, OpenOptions};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use bytes::Bytes;

pub(super) use self::environment::remove_directory;
pub(crate) use self::open_file::SharedFile;
pub(crate) use self::write_buffer::WriteBuffer;

use self::background::{Background, Job};
use self::descriptors::{Descriptor, Descriptors};
use self::directory::{Directory, WriteMode};
use self::environment::Environment;
use self::open_file::{Location, OpenFile, Preallocated};
use self::registry::UsedDirectory;
use super::os::{self, FileExt};
use super::power_cut::FlushLog;
use crate::protocol::disk::{Disk, DiskError, FileId, FileRange, OUT_OF_DESCRIPTORS, Slice};

/// Kafka's name for the file whose lock keeps a second process out of a log directory.
pub(super) const LOCK_FILE: &str = ".lock";
/// A write of at most this size is not torn by a power cut.
const SECTOR_BYTES: usize = 512;

#[derive(Debug)]
pub struct FileDisk {
    environment: Arc<Environment>,
    /// Declared before `held`, so that it stops before the locks are released.
    background: Background,
    /// The log directories with their lock files. Closing a file releases its lock.
    held: Vec<(PathBuf, File)>,
    open_files: HashMap<FileId, OpenFile>,
    next_file: u32,
    /// The directories that were used, by path.
    directories: BTreeMap<String, UsedDirectory>,
    write_buffer: Option<Arc<WriteBuffer>>,
}

impl FileDisk {
    /// Opens a log directory, creating it if need be, and locks it. [`DiskError::Locked`] if another process has it.
    pub fn open(root: &Path) -> Result<FileDisk, DiskError> {
        FileDisk::with_descriptors(root, os::descriptor_share())
    }

    /// Like [`FileDisk::open`], for a disk that uses at most so many file descriptors besides its locks. It needs at least 7.
    pub fn with_descriptors(root: &Path, descriptors: usize) -> Result<FileDisk, DiskError> {
        let held = vec![(root.to_owned(), lock(root)?)];
        let descriptors = Descriptors::new(descriptors);
        let environment = Arc::new(Environment { root: root.to_owned(), descriptors, flush_log: OnceLock::new() });
        let background = Background::start(Arc::clone(&environment));
        let background = background.map_err(|error| disk_error(&root.display().to_string(), error))?;
        Ok(FileDisk {
            environment,
            background,
            held,
            open_files: HashMap::new(),
            next_file: 0,
            directories: BTreeMap::new(),
            write_buffer: None,
        })
    }

    /// Locks another log directory, whose files are addressed by their full paths.
    pub fn hold(&mut self, directory: &Path) -> Result<(), DiskError> {
        self.held.push((directory.to_owned(), lock(directory)?));
        Ok(())
    }

    /// Records from now on what has been flushed. Only the first call has an effect.
    #[must_use]
    pub fn with_flush_log(self, flush_log: FlushLog) -> FileDisk {
        self.environment.flush_log.get_or_init(|| flush_log);
        self
    }

    /// Enables buffering in [`Disk::append_buffered`]. The caller must write the buffer before the node sends anything.
    pub(crate) fn buffer_appends(&mut self) -> Arc<WriteBuffer> {
        Arc::clone(self.write_buffer.get_or_insert_default())
    }

    fn write_buffered(&self) -> Result<(), DiskError> {
        self.write_buffer.as_ref().map_or(Ok(()), |buffer| buffer.write())
    }

    /// An open file that another thread may read or flush. It keeps a descriptor open.
    pub fn shared(&self, file: FileId) -> Result<Arc<SharedFile>, DiskError> {
        self.write_buffered()?;
        let open_file = self.open_file(file)?;
        Ok(open_file.share(descriptor(&self.environment, file, open_file)?))
    }

    /// A flush for another thread. It needs no descriptor until it runs, and succeeds if the file is gone by then.
    pub fn flush_job(&self, file: FileId) -> impl FnOnce() -> Result<(), DiskError> + Send + use<> {
        let location = self
            .write_buffered()
            .and_then(|()| self.open_file(file))
            .map(|open_file| open_file.location.clone());
        let environment = Arc::clone(&self.environment);
        move || {
            let Location { directory, name } = location?;
            environment.descriptors.in_flush_slot(|| {
                let cached = environment.descriptors.cached(file);
                directory.flush_file(&name, cached.as_ref().map(|descriptor| &descriptor.file))
            })
        }
    }

    fn open_file(&self, file: FileId) -> Result<&OpenFile, DiskError> {
        self.open_files.get(&file).ok_or_else(|| not_open(file))
    }

    /// An open file and its descriptor, for a write.
    fn open_file_mut(&mut self, file: FileId) -> Result<(&mut OpenFile, Arc<Descriptor>), DiskError> {
        let open_file = self.open_files.get_mut(&file).ok_or_else(|| not_open(file))?;
        let descriptor = descriptor(&self.environment, file, open_file)?;
        Ok((open_file, descriptor))
    }

    /// Opens or creates a file for a new id, and caches its descriptor. Returns the file's length.
    fn open_descriptor(&self, file: FileId, location: &Location, create: bool) -> std::io::Result<u64> {
        let Location { directory, name } = location;
        let descriptor = self
            .environment
            .descriptors
            .insert(file, || if create { directory.open_or_create(name) } else { directory.open(name) })?;

        let len = descriptor.file.metadata()?.len();
        if len == 0 {
            self.environment.note_empty(&descriptor.file)?;
        }
        Ok(len)
    }
}

impl Disk for FileDisk {
    fn open(&mut self, path: &str, create: bool) -> Result<FileId, DiskError> {
        self.write_buffered()?;
        let location = self.locate(path);
        let Location { directory, name } = &location;
        // The new content of a staged file gets its real name only when the file is finished.
        if directory.is_staged(name) {
            directory.finish(name)?;
        }

        let file = FileId(self.next_file);
        self.next_file += 1;
        let len = self
            .open_descriptor(file, &location, create)
            .map_err(|error| disk_error(path, error))?;

        self.register(file, OpenFile { location, len, preallocated: Preallocated::default(), removed: None });
        Ok(file)
    }

    fn len(&self, file: FileId) -> Result<u64, DiskError> {
        Ok(self.open_file(file)?.len)
    }

    fn append(&mut self, file: FileId, parts: &[&[u8]]) -> Result<(), DiskError> {
        self.write_buffered()?;
        let (open_file, descriptor) = self.open_file_mut(file)?;
        open_file.append(&descriptor.file, parts).map_err(|error| {
            // Remove what was written before the error, so that it is not later read as a batch.
            let truncation = descriptor.file.set_len(open_file.len);
            open_file.location.error(truncation.err().unwrap_or(error))
        })
    }

    fn append_buffered(&mut self, file: FileId, header: &[u8], records: Bytes) -> Result<(), DiskError> {
        // An append is buffered only if its descriptor can stay open and its space is allocated, so that the later
        // write cannot fail for lack of either.
        if let Some(buffer) = self.write_buffer.clone().filter(|buffer| !buffer.is_full()) {
            let (open_file, descriptor) = self.open_file_mut(file)?;
            let bytes = (header.len() + records.len()) as u64;
            if descriptor.can_pin() && open_file.preallocate(&descriptor.file, bytes) {
                buffer.push(file, open_file.len, [Bytes::copy_from_slice(header), records], || {
                    open_file.share(descriptor)
                });
                open_file.len += bytes;
                return Ok(());
            }
        }
        self.append(file, &[header, &records])
    }

    /// Unlike the other operations, this does not write the buffered appends first. It is used for indexes, which
    /// recovery rebuilds after a crash.
    fn write_at(&mut self, file: FileId, position: u64, bytes: &[u8]) -> Result<(), DiskError> {
        let (open_file, descriptor) = self.open_file_mut(file)?;
        descriptor
            .file
            .write_all_at(bytes, position)
            .map_err(|error| open_file.location.error(error))?;
        open_file.len = open_file.len.max(position + bytes.len() as u64);
        Ok(())
    }

    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError> {
        self.write_buffered()?;
        let open_file = self.open_file(file)?;
        let mut bytes = vec![0; len.min(open_file.len.saturating_sub(position)) as usize];
        if !bytes.is_empty() {
            let descriptor = descriptor(&self.environment, file, open_file)?;
            descriptor
                .file
                .read_exact_at(&mut bytes, position)
                .map_err(|error| open_file.location.error(error))?;
        }
        Ok(bytes.into())
    }

    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError> {
        self.write_buffered()?;
        let open_file = self.open_file(file)?;
        let descriptor = descriptor(&self.environment, file, open_file)?;
        // If too many descriptors are pinned already, copy the bytes instead of referring to the file.
        if !descriptor.can_pin() {
            return self.read(file, position, len).map(Slice::Bytes);
        }
        let len = len.min(open_file.len.saturating_sub(position));
        Ok(Slice::File(FileRange { source: open_file.share(descriptor), position, len }))
    }

    fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError> {
        self.write_buffered()?;
        let (open_file, descriptor) = self.open_file_mut(file)?;
        // Beyond its end a file grows by a hole, which takes no space.
        descriptor
            .file
            .set_len(len)
            .map_err(|error| open_file.location.error(error))?;
        open_file.len = len;
        open_file.preallocated = Preallocated::default();
        Ok(())
    }

    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        self.shared(file)?.flush()
    }

    fn flush_directory(&mut self, directory: &str) -> Result<(), DiskError> {
        let directory = self.directory(directory);
        directory.finish_all().and_then(|()| directory.sync_names())
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, DiskError> {
        let staged = self
            .directories
            .get(directory)
            .map(|used| used.directory.staged_names())
            .unwrap_or_default();

        let path = self.environment.root.join(directory);
        let entries = match self.environment.descriptors.retry(|| std::fs::read_dir(&path)) {
            Ok(entries) => entries,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
            Err(error) => return Err(disk_error(directory, error)),
        };

        let mut names = Vec::new();
        for entry in entries {
            let name = entry.map_err(|error| disk_error(directory, error))?.file_name();
            // The lock file and the `.tmp` files are hidden from the node. It creates no name that is invalid UTF-8.
            if let Ok(name) = name.into_string()
                && name != LOCK_FILE
                && !staged.contains(&name)
            {
                names.push(name);
            }
        }

        names.sort();
        Ok(names)
    }

    fn exists(&self, path: &str) -> bool {
        self.environment.root.join(path).exists()
    }

    fn is_directory(&self, path: &str) -> bool {
        self.environment.root.join(path).is_dir()
    }

    fn remove(&mut self, path: &str) -> Result<(), DiskError> {
        match self.remove_unsynced(path)? {
            Some(parent) => parent.sync_names(),
            None => Ok(()),
        }
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.rename_unsynced(from, to)?.sync_names()
    }

    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.detach_open_files(path)?;
        let Location { directory, name } = self.locate(path);
        directory.write(&name, bytes, WriteMode::Staged)?;
        directory.finish(&name)?;
        directory.sync_names()
    }

    fn close(&mut self, file: FileId) {
        self.unregister(file);
    }

    fn space(&self, directory: &str) -> Option<(i64, i64)> {
        let (total, usable) = os::space(&self.environment.root.join(directory)).ok()?;
        Some((total.try_into().ok()?, usable.try_into().ok()?))
    }

    fn has_slow_flush(&self) -> bool {
        true
    }

    /// Only records the request. That is safe because journaling file systems keep the changes to one directory in
    /// order, as Kafka assumes too.
    fn flush_directory_deferred(&mut self, directory: &str) -> Result<(), DiskError> {
        self.directory(directory).request_flush();
        Ok(())
    }

    fn flush_deferred(&mut self, file: FileId) -> Result<(), DiskError> {
        self.write_buffered()?;
        let open_file = self.open_file(file)?;
        // A file that was removed needs no flush.
        if open_file.removed.is_none() {
            open_file.location.directory.defer_flush(&open_file.location.name);
            self.background
                .submit(Job::Finish(Arc::clone(&open_file.location.directory)));
        }
        Ok(())
    }

    fn replace_deferred(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        // An existing file is staged. A new file is written in place if it fits into one sector, which a power cut
        // cannot tear. A larger new file is written durably at once.
        let exists = self.exists(path);
        if !exists && bytes.len() > SECTOR_BYTES {
            return self.replace(path, bytes);
        }

        self.detach_open_files(path)?;
        let Location { directory, name } = self.locate(path);
        let mode = if exists { WriteMode::Staged } else { WriteMode::InPlace };
        directory.write(&name, bytes, mode)?;
        self.background.submit(Job::Finish(directory));
        Ok(())
    }

    fn rename_deferred(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.rename_unsynced(from, to).map(drop)
    }

    fn remove_deferred(&mut self, path: &str) -> Result<(), DiskError> {
        self.remove_unsynced(path).map(drop)
    }

    /// Removes a path on the background thread.
    fn discard(&mut self, path: &str) -> Result<(), DiskError> {
        self.prepare_removal(path)?;
        self.background.submit(Job::Remove(path.to_owned()));
        Ok(())
    }

    fn finish_deferred(&mut self, directory: &str) -> Result<(), DiskError> {
        let directories = self.children_and_directory(directory);

        // With many directories, two syncs of the whole file system do most of the work. The first syncs the files'
        // contents and renames the staged ones. The second syncs those renames.
        Directory::finish_together(&directories);
        Directory::finish_together(&directories);

        // With few directories, the calls above do nothing, and this loop does all the work. Otherwise it finishes
        // what they have left, and reports errors, which they do not.
        for directory in &directories {
            directory.finish_all()?;
            directory.sync_names()?;
        }
        Ok(())
    }
}

/// The descriptor of an open file. Reopens the file if its descriptor was evicted.
fn descriptor(environment: &Environment, file: FileId, open_file: &OpenFile) -> Result<Arc<Descriptor>, DiskError> {
    if let Some(descriptor) = open_file
        .removed
        .clone()
        .or_else(|| environment.descriptors.cached(file))
    {
        return Ok(descriptor);
    }
    let Location { directory, name } = &open_file.location;
    environment
        .descriptors
        .insert(file, || directory.open(name))
        .map_err(|error| open_file.location.error(error))
}

/// Locks a mutex and ignores poisoning: no code panics while it holds one of this module's locks.
fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Creates a directory if need be, and keeps other processes out of it as long as the file is open.
pub(super) fn lock(directory: &Path) -> Result<File, DiskError> {
    let name = directory.display().to_string();
    std::fs::create_dir_all(directory).map_err(|error| disk_error(&name, error))?;
    let lock = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(false)
        .open(directory.join(LOCK_FILE));
    let lock = lock.map_err(|error| disk_error(&name, error))?;

    match os::try_lock(&lock) {
        Ok(()) => Ok(lock),
        Err(std::fs::TryLockError::WouldBlock) => Err(DiskError::Locked { path: name }),
        Err(std::fs::TryLockError::Error(error)) => Err(disk_error(&name, error)),
    }
}

fn not_open(file: FileId) -> DiskError {
    DiskError::NotFound { path: format!("file {}", file.0) }
}

/// A file-size limit (EFBIG) is reported as a full disk.
fn disk_error(path: &str, error: std::io::Error) -> DiskError {
    let path = path.to_owned();
    match error.kind() {
        ErrorKind::NotFound => DiskError::NotFound { path },
        ErrorKind::StorageFull | ErrorKind::FileTooLarge | ErrorKind::QuotaExceeded => DiskError::Full { path },
        _ if os::is_out_of_descriptors(&error) => DiskError::Io { path, message: OUT_OF_DESCRIPTORS.to_owned() },
        _ => DiskError::Io { path, message: error.to_string() },
    }
}
