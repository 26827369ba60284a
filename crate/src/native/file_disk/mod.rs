//! The disk of a native node: the files below its log directories, which it locks.
//!
//! Files are reopened on demand (`descriptors`), so their number is not limited by `ulimit -n`. `directory` tracks what is
//! not yet durable, and `background` carries out the deferred operations of [`Disk`].

mod background;
mod descriptors;
mod directory;
mod lru;
mod open_file;
mod write_buffer;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fs::{File, OpenOptions};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use bytes::Bytes;

pub(super) use self::directory::remove_directory;
pub use self::open_file::SharedFile;
pub(crate) use self::write_buffer::WriteBuffer;

use self::background::{Background, Job};
use self::descriptors::{Descriptor, Descriptors};
use self::directory::{Directory, Environment, WriteMode};
use self::open_file::{Location, OpenFile, Preallocated};
use super::os::{self, FileExt};
use super::power_cut::FlushLog;
use crate::disk::{Disk, DiskError, FileId, FileRange, OUT_OF_DESCRIPTORS, Slice};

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
    open: HashMap<FileId, OpenFile>,
    next_file: u32,
    /// The directories that were used, by path.
    directories: BTreeMap<String, UsedDirectory>,
    write_buffer: Option<Arc<WriteBuffer>>,
}

#[derive(Debug)]
struct UsedDirectory {
    directory: Arc<Directory>,
    /// The open files in the directory, each with its name.
    open: BTreeSet<(Arc<str>, FileId)>,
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
            open: HashMap::new(),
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
        let open = self.handle(file)?;
        Ok(open.share(descriptor(&self.environment, file, open)?))
    }

    /// A flush for another thread. It needs no descriptor until it runs, and succeeds if the file is gone by then.
    pub fn flush_job(&self, file: FileId) -> impl FnOnce() -> Result<(), DiskError> + Send + use<> {
        let location = self
            .write_buffered()
            .and_then(|()| self.handle(file))
            .map(|open| open.location.clone());
        let environment = Arc::clone(&self.environment);
        move || {
            let Location { directory, name } = location?;
            environment.descriptors.in_flush_slot(|| {
                let cached = environment.descriptors.cached(file);
                directory.flush_file(&name, cached.as_ref().map(|descriptor| &descriptor.file))
            })
        }
    }

    fn handle(&self, file: FileId) -> Result<&OpenFile, DiskError> {
        self.open.get(&file).ok_or_else(|| not_open(file))
    }

    fn handle_mut(&mut self, file: FileId) -> Result<(&mut OpenFile, Arc<Descriptor>), DiskError> {
        let open = self.open.get_mut(&file).ok_or_else(|| not_open(file))?;
        let descriptor = descriptor(&self.environment, file, open)?;
        Ok((open, descriptor))
    }

    /// The `Directory` for a path. It is registered, together with its parents, when it is first used.
    fn directory(&mut self, path: &str) -> Arc<Directory> {
        if let Some(used) = self.directories.get(path) {
            return Arc::clone(&used.directory);
        }

        let is_log_dir = path.is_empty() || self.held.iter().any(|(log_dir, _)| log_dir == Path::new(path));
        let parent = (!is_log_dir).then(|| self.directory(split(path).0));
        let directory = Arc::new(Directory::new(Arc::clone(&self.environment), path, parent));
        let used = UsedDirectory { directory: Arc::clone(&directory), open: BTreeSet::new() };
        self.directories.insert(path.to_owned(), used);
        directory
    }

    fn locate(&mut self, path: &str) -> Location {
        let (directory, name) = split(path);
        Location { directory: self.directory(directory), name: name.into() }
    }

    fn register(&mut self, file: FileId, open: OpenFile) {
        if let Some(used) = self.directories.get_mut(&open.location.directory.path()) {
            used.open.insert((Arc::clone(&open.location.name), file));
        }
        self.open.insert(file, open);
    }

    /// Removes a file from the open files, and closes its descriptor.
    fn unregister(&mut self, file: FileId) -> Option<OpenFile> {
        self.environment.descriptors.evict(file);
        let open = self.open.remove(&file)?;
        if let Some(used) = self.directories.get_mut(&open.location.directory.path()) {
            used.open.remove(&(Arc::clone(&open.location.name), file));
        }
        Some(open)
    }

    /// The used directories at and below a path.
    fn tree(&self, path: &str) -> impl Iterator<Item = &UsedDirectory> {
        // '0' is the character after '/', so this range has exactly the paths that start with `path/`.
        let below = self.directories.range(format!("{path}/")..format!("{path}0"));
        self.directories
            .get(path)
            .into_iter()
            .chain(below.map(|(_, used)| used))
    }

    /// The open files with exactly this path.
    fn open_at(&self, path: &str) -> Vec<FileId> {
        let (directory, name) = split(path);
        let Some(used) = self.directories.get(directory) else { return Vec::new() };
        let key = |file| (Arc::<str>::from(name), FileId(file));
        used.open
            .range(key(0)..=key(u32::MAX))
            .map(|(_, file)| *file)
            .collect()
    }

    fn open_below(&self, path: &str) -> Vec<FileId> {
        self.tree(path)
            .flat_map(|used| &used.open)
            .map(|(_, file)| *file)
            .collect()
    }

    /// Prepares the open files at and below a path for the removal of their names. They cannot be reopened afterwards,
    /// so each keeps its descriptor.
    fn detach(&mut self, path: &str) -> Result<(), DiskError> {
        self.write_buffered()?;
        for file in [self.open_at(path), self.open_below(path)].concat() {
            let (open, descriptor) = self.handle_mut(file)?;
            open.removed = Some(descriptor);
            // The file stays open under its id, but is no longer listed in its directory or held by the cache.
            if let Some(open) = self.unregister(file) {
                self.open.insert(file, open);
            }
        }
        Ok(())
    }

    /// Drops the deferred work and the directories at and below a path that is about to be removed.
    fn forget(&mut self, path: &str) -> Result<(), DiskError> {
        self.detach(path)?;

        let (parent, name) = split(path);
        if let Some(parent) = self.directories.get(parent) {
            parent.directory.cancel(Some(name));
        }

        let directories: Vec<_> = self.tree(path).map(|used| Arc::clone(&used.directory)).collect();
        for directory in directories {
            directory.cancel(None);
            self.directories.remove(&directory.path());
        }
        Ok(())
    }

    /// Removes without a sync, and returns the directory that needs one, if there was anything to remove.
    fn remove_entry(&mut self, path: &str) -> Result<Option<Arc<Directory>>, DiskError> {
        self.forget(path)?;
        let existed = self
            .environment
            .remove(path)
            .map_err(|error| disk_error(path, error))?;
        if !existed {
            return Ok(None);
        }

        let parent = self.directory(split(path).0);
        parent.note_change();
        Ok(Some(parent))
    }

    /// Renames without a sync, and returns the directory that needs one.
    fn move_entry(&mut self, from: &str, to: &str) -> Result<Arc<Directory>, DiskError> {
        let source = self.locate(from);
        let target = self.locate(to);
        source.directory.finish(&source.name)?;

        let renamed = self.open_at(from);
        // A flush that is queued would look for the file under its old name.
        renamed.iter().try_for_each(|file| self.flush(*file))?;
        self.forget(to)?;

        // Windows does not rename a directory that holds open files.
        for file in self.open_below(from) {
            self.environment.descriptors.evict(file);
        }

        let moved: Vec<_> = self.tree(from).map(|used| Arc::clone(&used.directory)).collect();
        let old_paths: Vec<_> = moved.iter().map(|directory| directory.path()).collect();
        let root = &self.environment.root;
        let rename = || Directory::move_all(&moved, (from, to), || os::rename(&root.join(from), &root.join(to)));
        target
            .directory
            .creating(rename)
            .map_err(|error| disk_error(from, error))?;

        // Register the moved directories and the renamed files under their new paths.
        for path in old_paths {
            if let Some(used) = self.directories.remove(&path) {
                self.directories.insert(used.directory.path(), used);
            }
        }
        for file in renamed {
            if let Some(open) = self.unregister(file) {
                self.register(file, OpenFile { location: target.clone(), ..open });
            }
        }
        Ok(target.directory)
    }
}

impl Disk for FileDisk {
    fn open(&mut self, path: &str, create: bool) -> Result<FileId, DiskError> {
        self.write_buffered()?;
        let location = self.locate(path);
        let Location { directory, name } = &location;
        if directory.is_staged(name) {
            directory.finish(name)?;
        }

        let file = FileId(self.next_file);
        self.next_file += 1;
        let open = || if create { directory.open_or_create(name) } else { directory.open(name) };
        let descriptor = self.environment.descriptors.insert(file, open);
        let len = descriptor.and_then(|descriptor| {
            let len = descriptor.file.metadata()?.len();
            if len == 0 {
                self.environment.note_empty(&descriptor.file)?;
            }
            Ok(len)
        });
        let len = len.map_err(|error| disk_error(path, error))?;

        self.register(file, OpenFile { location, len, preallocated: Preallocated::default(), removed: None });
        Ok(file)
    }

    fn len(&self, file: FileId) -> Result<u64, DiskError> {
        Ok(self.handle(file)?.len)
    }

    fn append(&mut self, file: FileId, parts: &[&[u8]]) -> Result<(), DiskError> {
        self.write_buffered()?;
        let (open, descriptor) = self.handle_mut(file)?;
        open.append(&descriptor.file, parts).map_err(|error| {
            // Remove what was written before the error, so that it is not later read as a batch.
            let truncation = descriptor.file.set_len(open.len);
            open.location.error(truncation.err().unwrap_or(error))
        })
    }

    fn append_buffered(&mut self, file: FileId, header: &[u8], records: Bytes) -> Result<(), DiskError> {
        // An append is buffered only if its descriptor can stay open and its space is allocated, so that the later
        // write cannot fail for lack of either.
        if let Some(buffer) = self.write_buffer.clone().filter(|buffer| !buffer.is_full()) {
            let (open, descriptor) = self.handle_mut(file)?;
            let bytes = (header.len() + records.len()) as u64;
            if descriptor.can_pin() && open.preallocate(&descriptor.file, bytes) {
                buffer.push(file, open.len, [Bytes::copy_from_slice(header), records], || open.share(descriptor));
                open.len += bytes;
                return Ok(());
            }
        }
        self.append(file, &[header, &records])
    }

    /// Unlike the other operations, this does not write the buffered appends first. It is used for indexes, which
    /// recovery rebuilds after a crash.
    fn write_at(&mut self, file: FileId, position: u64, bytes: &[u8]) -> Result<(), DiskError> {
        let (open, descriptor) = self.handle_mut(file)?;
        descriptor
            .file
            .write_all_at(bytes, position)
            .map_err(|error| open.location.error(error))?;
        open.len = open.len.max(position + bytes.len() as u64);
        Ok(())
    }

    fn read(&self, file: FileId, position: u64, len: u64) -> Result<Bytes, DiskError> {
        self.write_buffered()?;
        let open = self.handle(file)?;
        let mut bytes = vec![0; len.min(open.len.saturating_sub(position)) as usize];
        if !bytes.is_empty() {
            let descriptor = descriptor(&self.environment, file, open)?;
            descriptor
                .file
                .read_exact_at(&mut bytes, position)
                .map_err(|error| open.location.error(error))?;
        }
        Ok(bytes.into())
    }

    fn slice(&self, file: FileId, position: u64, len: u64) -> Result<Slice, DiskError> {
        self.write_buffered()?;
        let open = self.handle(file)?;
        let descriptor = descriptor(&self.environment, file, open)?;
        // If too many descriptors are pinned already, copy the bytes instead of referring to the file.
        if !descriptor.can_pin() {
            return self.read(file, position, len).map(Slice::Bytes);
        }
        let len = len.min(open.len.saturating_sub(position));
        Ok(Slice::File(FileRange { source: open.share(descriptor), position, len }))
    }

    fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError> {
        self.write_buffered()?;
        let (open, descriptor) = self.handle_mut(file)?;
        // Beyond its end a file grows by a hole, which takes no space.
        descriptor
            .file
            .set_len(len)
            .map_err(|error| open.location.error(error))?;
        open.len = len;
        open.preallocated = Preallocated::default();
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
            // The lock and the staged files belong to this disk, and no name of ours is invalid UTF-8.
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
        self.remove_entry(path)?.map_or(Ok(()), |parent| parent.sync_names())
    }

    fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.move_entry(from, to)?.sync_names()
    }

    fn replace(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.detach(path)?;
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
        let open = self.handle(file)?;
        if open.removed.is_none() {
            open.location.directory.defer_flush(&open.location.name);
            self.background
                .submit(Job::Finish(Arc::clone(&open.location.directory)));
        }
        Ok(())
    }

    fn replace_deferred(&mut self, path: &str, bytes: &[u8]) -> Result<(), DiskError> {
        // An existing file is staged. A new one is written in place, but only if a power cut cannot tear it.
        let exists = self.exists(path);
        if !exists && bytes.len() > SECTOR_BYTES {
            return self.replace(path, bytes);
        }

        self.detach(path)?;
        let Location { directory, name } = self.locate(path);
        let mode = if exists { WriteMode::Staged } else { WriteMode::InPlace };
        directory.write(&name, bytes, mode)?;
        self.background.submit(Job::Finish(directory));
        Ok(())
    }

    fn rename_deferred(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        self.move_entry(from, to).map(drop)
    }

    fn remove_deferred(&mut self, path: &str) -> Result<(), DiskError> {
        self.remove_entry(path).map(drop)
    }

    fn discard(&mut self, path: &str) -> Result<(), DiskError> {
        self.forget(path)?;
        self.background.submit(Job::Remove(path.to_owned()));
        Ok(())
    }

    fn finish_deferred(&mut self, directory: &str) -> Result<(), DiskError> {
        // Collect the directory and its direct subdirectories.
        let top = self.directory(directory);
        let is_child = |child: &&Arc<Directory>| child.parent.as_ref().is_some_and(|parent| Arc::ptr_eq(parent, &top));
        let with_prefix = self
            .directories
            .range(directory.to_owned()..)
            .take_while(|(path, _)| path.starts_with(directory));
        let mut all: Vec<_> = with_prefix
            .map(|(_, used)| &used.directory)
            .filter(is_child)
            .cloned()
            .collect();
        all.push(top);

        // The first call syncs the files' contents and renames the staged ones. The second call syncs those renames.
        Directory::finish_together(&all);
        Directory::finish_together(&all);
        all.iter()
            .try_for_each(|directory| directory.finish_all().and_then(|()| directory.sync_names()))
    }
}

/// The descriptor of an open file. Reopens the file if its descriptor was evicted.
fn descriptor(environment: &Environment, file: FileId, open: &OpenFile) -> Result<Arc<Descriptor>, DiskError> {
    if let Some(descriptor) = open.removed.clone().or_else(|| environment.descriptors.cached(file)) {
        return Ok(descriptor);
    }
    let Location { directory, name } = &open.location;
    environment
        .descriptors
        .insert(file, || directory.open(name))
        .map_err(|error| open.location.error(error))
}

/// Splits a path into its directory and its name.
fn split(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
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
