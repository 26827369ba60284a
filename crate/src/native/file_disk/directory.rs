//! Tracks what in a directory is not yet on stable storage, and puts it there from any thread.
//!
//! A file is *deferred* if it has been written and its fsync is still to come. To *finish* it is to do that fsync. A
//! deferred file is *staged* if its new content is in `NAME.tmp`, which is renamed to `NAME` after the fsync. The
//! *names* of a directory are its entries, which need an fsync of the directory itself.
//!
//! The node may rename the directory, or replace a file again, while another thread flushes. So every operation on a path
//! holds the directory's lock, and no fsync does.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use super::descriptors::Descriptors;
use super::{disk_error, locked};
use crate::disk::DiskError;
use crate::native::logging::STORAGE;
use crate::native::os;
use crate::native::power_cut::FlushLog;

/// A replacement is written under this suffix and then renamed, as in Kafka's CheckpointFile.
const STAGED_SUFFIX: &str = ".tmp";
/// The number of directories above which one sync of the file system costs less than an fsync of each file.
const SYNC_TOGETHER_MIN: usize = 256;

/// What all directories and threads of a disk share.
#[derive(Debug)]
pub(super) struct Environment {
    pub root: PathBuf,
    pub descriptors: Descriptors,
    pub flush_log: OnceLock<FlushLog>,
}

impl Environment {
    pub fn open(&self, path: &str, options: &mut OpenOptions) -> io::Result<File> {
        let path = self.root.join(path);
        self.descriptors.retry(|| options.read(true).write(true).open(&path))
    }

    /// Records in the flush log that nothing of the file is flushed. Must be called for an empty file, which may have
    /// the inode of one that is gone.
    pub fn note_empty(&self, file: &File) -> io::Result<()> {
        match self.flush_log.get() {
            Some(flush_log) => flush_log.note(file, 0),
            None => Ok(()),
        }
    }

    fn sync(&self, file: &File) -> io::Result<()> {
        let Some(flush_log) = self.flush_log.get() else { return file.sync_data() };
        // What is appended meanwhile may not be on the disk.
        let len = file.metadata()?.len();
        file.sync_data()?;
        flush_log.note(file, len)
    }

    /// Removes a file or a directory tree. Returns whether it existed.
    pub fn remove(&self, path: &str) -> io::Result<bool> {
        let path = self.root.join(path);
        let removed = path.symlink_metadata().and_then(|metadata| {
            if metadata.is_dir() {
                self.descriptors.retry(|| remove_directory(&path))
            } else {
                std::fs::remove_file(&path)
            }
        });
        Ok(if_found(removed)?.is_some())
    }
}

/// Removes a directory with all that is in it, and logs that. The caller must know that it is ours.
pub(in crate::native) fn remove_directory(path: &Path) -> io::Result<()> {
    std::fs::remove_dir_all(path)?;
    tracing::info!(target: STORAGE, directory = &*path.to_string_lossy(), "Removed a directory");
    Ok(())
}

/// Turns `NotFound` into `None`, because a file may be deleted while its flush is queued.
fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

#[derive(Debug)]
pub(super) struct Directory {
    environment: Arc<Environment>,
    /// The directory that contains this one. A log directory has no parent.
    pub parent: Option<Arc<Directory>>,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    path: String,
    /// Counts changes to the names in the directory.
    changes: u64,
    /// The value of `changes` before the latest sync.
    synced: u64,
    /// The value of the parent's `changes` when this directory was created in it.
    named_by: u64,
    /// The files that wait for their fsync, by name.
    deferred: BTreeMap<String, Deferred>,
    next_version: u64,
    /// How many deferred flushes of the whole directory have been requested.
    flushes_requested: u64,
    /// How many of `flushes_requested` are complete.
    flushes_done: u64,
    /// A failed fsync may succeed when it is repeated, although the data is lost. So the error is permanent.
    failure: Option<DiskError>,
}

/// Where the new content of a file is written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum WriteMode {
    InPlace,
    /// The content goes into a `.tmp` file, which is renamed after its fsync.
    Staged,
}

/// A file that is waiting for its fsync.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Deferred {
    /// Changes with each write, which shows whether the file was written again during an fsync.
    version: u64,
    /// The content is in a `.tmp` file, which is renamed after the fsync.
    is_staged: bool,
}

impl State {
    fn path_of(&self, name: &str) -> String {
        if self.path.is_empty() { name.to_owned() } else { format!("{}/{name}", self.path) }
    }

    /// The path of the file that holds the content of `name` now.
    fn source_of(&self, name: &str, is_staged: bool) -> String {
        self.path_of(name) + if is_staged { STAGED_SUFFIX } else { "" }
    }

    /// A file whose fsync must come before a staged file is renamed.
    fn first_unstaged(&self) -> Option<(&String, &Deferred)> {
        self.deferred.iter().find(|(_, deferred)| !deferred.is_staged)
    }

    fn defer(&mut self, name: &str, is_staged: bool) {
        self.next_version += 1;
        self.deferred
            .insert(name.to_owned(), Deferred { version: self.next_version, is_staged });
    }
}

impl Directory {
    /// The names in a new `Directory` count as unsynced, because a killed process may have left them so.
    pub fn new(environment: Arc<Environment>, path: &str, parent: Option<Arc<Directory>>) -> Directory {
        let state = State { path: path.to_owned(), changes: 1, named_by: 1, ..State::default() };
        Directory { environment, parent, state: Mutex::new(state) }
    }

    pub fn path(&self) -> String {
        locked(&self.state).path.clone()
    }

    pub fn error(&self, name: &str, error: io::Error) -> DiskError {
        disk_error(&locked(&self.state).path_of(name), error)
    }

    /// The error of an earlier deferred flush, if there was one.
    pub fn check(&self) -> Result<(), DiskError> {
        locked(&self.state).failure.clone().map_or(Ok(()), Err)
    }

    /// Must be called after a name in the directory was added or removed. Returns the number of this change.
    pub fn note_change(&self) -> u64 {
        let mut state = locked(&self.state);
        state.changes += 1;
        state.changes
    }

    /// Runs an operation that creates a file. If that fails because this directory does not exist, creates the
    /// directory and runs the operation again. A log directory, which has no parent, is never created here: if it is
    /// gone, it must not come back empty.
    pub fn creating<T>(&self, mut operation: impl FnMut() -> io::Result<T>) -> io::Result<T> {
        let result = match (operation(), &self.parent) {
            (Err(error), Some(parent)) if error.kind() == ErrorKind::NotFound => {
                match std::fs::create_dir(self.environment.root.join(self.path())) {
                    Err(other) if other.kind() == ErrorKind::AlreadyExists => return Err(error),
                    created => created?,
                }
                let named_by = parent.note_change();
                locked(&self.state).named_by = named_by;
                operation()
            }
            (result, _) => result,
        };
        self.note_change();
        result
    }

    pub fn open(&self, name: &str) -> io::Result<File> {
        self.open_with(name, &mut OpenOptions::new())
    }

    pub fn open_or_create(&self, name: &str) -> io::Result<File> {
        self.creating(|| self.open_with(name, OpenOptions::new().create(true)))
    }

    fn open_with(&self, name: &str, options: &mut OpenOptions) -> io::Result<File> {
        let state = locked(&self.state);
        self.environment.open(&state.path_of(name), options)
    }

    /// Runs a rename that moves all of `directories` from below `from` to below `to`.
    pub fn move_all(
        directories: &[Arc<Directory>],
        (from, to): (&str, &str),
        rename: impl FnOnce() -> io::Result<()>,
    ) -> io::Result<()> {
        let states: Vec<_> = directories.iter().map(|directory| locked(&directory.state)).collect();
        rename()?;
        for mut state in states {
            state.path = state.path.replacen(from, to, 1);
        }
        Ok(())
    }

    /// Writes a whole file, in place or staged, and defers its fsync.
    pub fn write(&self, name: &str, bytes: &[u8], mode: WriteMode) -> Result<(), DiskError> {
        let is_staged = mode == WriteMode::Staged;
        let write = || {
            let mut state = locked(&self.state);
            state.deferred.remove(name);
            let source = state.source_of(name, is_staged);
            let mut file = self
                .environment
                .open(&source, OpenOptions::new().create(true).truncate(true))?;
            self.environment.note_empty(&file)?;
            file.write_all(bytes)?;
            state.defer(name, is_staged);
            Ok(())
        };

        self.check()?;
        self.creating(write).map_err(|error| self.error(name, error))
    }

    pub fn defer_flush(&self, name: &str) {
        let mut state = locked(&self.state);
        let is_staged = state.deferred.get(name).is_some_and(|deferred| deferred.is_staged);
        state.defer(name, is_staged);
    }

    /// Requests a deferred flush of the whole directory. It is carried out before the next flush of a file in one of
    /// its subdirectories.
    pub fn request_flush(&self) {
        locked(&self.state).flushes_requested += 1;
    }

    /// Completes [`Directory::request_flush`].
    fn finish_requested_flush(&self) -> Result<(), DiskError> {
        let State { flushes_requested, flushes_done, .. } = *locked(&self.state);
        if flushes_done < flushes_requested {
            self.finish_all().and_then(|()| self.sync_names())?;
            let mut state = locked(&self.state);
            state.flushes_done = state.flushes_done.max(flushes_requested);
        }
        Ok(())
    }

    /// Drops the deferred work for a file that is about to be removed, or for all files.
    pub fn cancel(&self, name: Option<&str>) {
        let mut state = locked(&self.state);
        match name {
            Some(name) => _ = state.deferred.remove(name),
            None => state.deferred.clear(),
        }
    }

    pub fn has_deferred(&self) -> bool {
        !locked(&self.state).deferred.is_empty()
    }

    pub fn is_staged(&self, name: &str) -> bool {
        locked(&self.state)
            .deferred
            .get(name)
            .is_some_and(|deferred| deferred.is_staged)
    }

    /// The names of the `.tmp` files.
    pub fn staged_names(&self) -> Vec<String> {
        let state = locked(&self.state);
        let staged = state.deferred.iter().filter(|(_, deferred)| deferred.is_staged);
        staged.map(|(name, _)| format!("{name}{STAGED_SUFFIX}")).collect()
    }

    /// Makes a file durable, and before it everything that was deferred in the directory. Opens the file if none is given.
    pub fn flush_file(&self, name: &str, file: Option<&File>) -> Result<(), DiskError> {
        if let Some(parent) = &self.parent {
            parent.finish_requested_flush()?;
        }
        self.finish_all()?;

        let sync = || match file {
            Some(file) => self.environment.sync(file),
            None => match if_found(self.open(name))? {
                Some(file) => self.environment.sync(&file),
                None => Ok(()),
            },
        };
        sync().map_err(|error| self.error(name, error))?;
        self.sync_names()
    }

    /// Flushes the deferred files and renames the staged ones. Their names are not synced.
    pub fn finish_all(&self) -> Result<(), DiskError> {
        let names: Vec<String> = locked(&self.state).deferred.keys().cloned().collect();
        names.iter().try_for_each(|name| self.finish(name))?;
        self.check()
    }

    /// Flushes one deferred file, and renames it if it is staged. A failure becomes the directory's permanent error.
    pub fn finish(&self, name: &str) -> Result<(), DiskError> {
        self.try_finish(name).map_err(|error| {
            let error = self.error(name, error);
            locked(&self.state).failure.get_or_insert(error).clone()
        })
    }

    /// Flushes files until `name` is no longer deferred. That takes several rounds if `name` has to wait for other
    /// files, or is written again during its fsync.
    fn try_finish(&self, name: &str) -> io::Result<()> {
        loop {
            let state = locked(&self.state);
            let Some(requested) = state.deferred.get(name) else { return Ok(()) };
            // A staged file waits until all unstaged files are flushed.
            let (next, deferred) = match state.first_unstaged() {
                Some((unstaged, deferred)) if requested.is_staged => (unstaged.clone(), *deferred),
                _ => (name.to_owned(), *requested),
            };
            let file = self
                .environment
                .open(&state.source_of(&next, deferred.is_staged), &mut OpenOptions::new())?;
            drop(state);

            self.environment.sync(&file)?;
            drop(file);
            if self.commit(&next, deferred)? && next == name {
                return Ok(());
            }
        }
    }

    /// Completes a deferred file after its fsync. Returns false if the file has been written again since, or has to
    /// wait for another.
    fn commit(&self, name: &str, deferred: Deferred) -> io::Result<bool> {
        // Freeing the blocks of the replaced file can be slow. Keeping that file open delays this until it is closed.
        // The variable is declared before the lock, so it is dropped after the lock is released.
        let _replaced;
        let mut state = locked(&self.state);
        let is_rewritten = state.deferred.get(name) != Some(&deferred);
        let must_wait = deferred.is_staged && state.first_unstaged().is_some();
        if is_rewritten || must_wait {
            return Ok(false);
        }

        if deferred.is_staged {
            let root = &self.environment.root;
            let target = root.join(state.path_of(name));
            _replaced = cfg!(unix).then(|| File::open(&target));
            os::rename(&root.join(state.source_of(name, true)), &target)?;
            state.changes += 1;
        }

        state.deferred.remove(name);
        Ok(true)
    }

    /// Makes the directory's own name and the names in it durable. Costs nothing if they already are.
    pub fn sync_names(&self) -> Result<(), DiskError> {
        let (named_by, changes) = {
            let state = locked(&self.state);
            (state.named_by, state.changes)
        };
        self.sync_up_to(changes)?;
        match &self.parent {
            Some(parent) => parent.sync_up_to(named_by),
            None => Ok(()),
        }
    }

    /// Syncs the directory until the change with this number is durable.
    fn sync_up_to(&self, change: u64) -> Result<(), DiskError> {
        let mut state = locked(&self.state);
        while state.synced < change {
            let path = state.path.clone();
            let changes = state.changes;
            drop(state);
            let synced = self
                .environment
                .descriptors
                .retry(|| os::sync_directory(&self.environment.root.join(&path)));
            state = locked(&self.state);
            if_found(synced).map_err(|error| disk_error(&state.path_of(""), error))?;

            // If the directory was renamed meanwhile, the sync may have missed it.
            if state.path == path {
                state.synced = state.synced.max(changes);
            }
        }
        Ok(())
    }

    /// If there are many directories, tries to do the work of [`Directory::finish_all`] with one sync of the file system.
    /// The caller must still call that for each: it finishes what is left, and reports the errors.
    pub fn finish_together(directories: &[Arc<Directory>]) {
        if directories.len() <= SYNC_TOGETHER_MIN {
            return;
        }
        // All directories of a disk share one environment. A flush log needs the fsync of each file, to record its
        // length.
        let environment = &directories[0].environment;
        if environment.flush_log.get().is_some() {
            return;
        }

        // The sync covers only what was deferred before it.
        let snapshot = |directory: &Arc<Directory>| {
            let state = locked(&directory.state);
            (environment.root.join(&state.path), (state.changes, state.deferred.clone()))
        };
        let (paths, before): (Vec<_>, Vec<_>) = directories.iter().map(snapshot).unzip();
        if environment
            .descriptors
            .retry(|| os::sync_file_systems(&paths))
            .is_err()
        {
            return;
        }

        for (directory, (changes, deferred)) in directories.iter().zip(before) {
            // A staged file is committed only after all unstaged files are.
            let (staged, unstaged): (Vec<_>, Vec<_>) = deferred.into_iter().partition(|(_, file)| file.is_staged);
            for (name, deferred) in unstaged.into_iter().chain(staged) {
                let _ = directory.commit(&name, deferred);
            }

            let mut state = locked(&directory.state);
            state.synced = state.synced.max(changes);
        }
    }
}
