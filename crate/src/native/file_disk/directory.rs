//! Tracks what in a directory is not yet on stable storage, and puts it there from any thread.
//!
//! A file is *deferred* if it has been written and its fsync is still to come. To *finish* it is to do that fsync. A
//! deferred file is *staged* if its new content is in `NAME.tmp`, which is renamed to `NAME` after the fsync. The
//! *names* of a directory are its entries, which need an fsync of the directory itself.
//!
//! A file becomes durable in four steps:
//!
//! 1. [`Directory::write`] or [`Directory::defer_flush`] marks it as deferred.
//! 2. [`Directory::finish`] syncs its content. A staged file waits until the directory's unstaged files are synced.
//! 3. `commit` renames the file if it is staged, and removes the mark.
//! 4. [`Directory::sync_names`] syncs the directory. Changes to names are numbered, so none is synced twice.
//!
//! The node may rename the directory, or replace a file again, while another thread flushes. So every operation on a path
//! holds the directory's lock, and no fsync does.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use super::environment::{Environment, if_found};
use super::{disk_error, locked};
use crate::native::os;
use crate::protocol::disk::DiskError;

/// A replacement is written under this suffix and then renamed, as in Kafka's CheckpointFile.
const STAGED_SUFFIX: &str = ".tmp";
/// The number of directories above which one sync of the file system costs less than an fsync of each file.
const SYNC_TOGETHER_MIN: usize = 256;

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
    /// The number of the latest change to the names in the directory.
    latest_change: u64,
    /// The number of the latest change that is durable.
    synced_change: u64,
    /// The number of the change in the parent that created this directory.
    created_by_change: u64,
    /// The files that wait for their fsync, by name.
    deferred: BTreeMap<String, Deferred>,
    /// The latest [`Deferred::version`] that was assigned.
    latest_version: u64,
    /// How many deferred flushes of the whole directory have been requested.
    flushes_requested: u64,
    /// How many of `flushes_requested` are complete.
    flushes_done: u64,
    /// A failed fsync may succeed when it is repeated, although the data is lost. So the error is permanent.
    failure: Option<DiskError>,
}

/// Where the new content of a file is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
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
    mode: WriteMode,
}

impl Deferred {
    fn is_staged(&self) -> bool {
        self.mode == WriteMode::Staged
    }
}

/// What was not yet durable in a directory at one moment.
struct Unsynced {
    latest_change: u64,
    deferred: BTreeMap<String, Deferred>,
}

impl State {
    fn path_of(&self, name: &str) -> String {
        if self.path.is_empty() { name.to_owned() } else { format!("{}/{name}", self.path) }
    }

    /// The path to which the new content of `name` is written in this mode.
    fn content_path(&self, name: &str, mode: WriteMode) -> String {
        match mode {
            WriteMode::InPlace => self.path_of(name),
            WriteMode::Staged => self.path_of(name) + STAGED_SUFFIX,
        }
    }

    /// A file whose fsync must come before a staged file is renamed.
    fn first_unstaged(&self) -> Option<(&String, &Deferred)> {
        self.deferred.iter().find(|(_, deferred)| !deferred.is_staged())
    }

    fn defer(&mut self, name: &str, mode: WriteMode) {
        self.latest_version += 1;
        self.deferred
            .insert(name.to_owned(), Deferred { version: self.latest_version, mode });
    }
}

impl Directory {
    /// The names in a new `Directory` count as unsynced, because a killed process may have left them so.
    pub(crate) fn new(environment: Arc<Environment>, path: &str, parent: Option<Arc<Directory>>) -> Directory {
        let state = State { path: path.to_owned(), latest_change: 1, created_by_change: 1, ..State::default() };
        Directory { environment, parent, state: Mutex::new(state) }
    }

    pub(crate) fn path(&self) -> String {
        locked(&self.state).path.clone()
    }

    pub(crate) fn error(&self, name: &str, error: io::Error) -> DiskError {
        disk_error(&locked(&self.state).path_of(name), error)
    }

    /// Fails with the error of an earlier deferred flush, if there was one.
    pub(crate) fn check(&self) -> Result<(), DiskError> {
        locked(&self.state).failure.clone().map_or(Ok(()), Err)
    }

    /// Must be called after a name in the directory was added or removed. Returns the number of this change.
    pub(crate) fn note_change(&self) -> u64 {
        let mut state = locked(&self.state);
        state.latest_change += 1;
        state.latest_change
    }

    /// Runs an operation that creates a file. If that fails because this directory does not exist, creates the
    /// directory and runs the operation again. A log directory, which has no parent, is never created here: if it is
    /// gone, it must not come back empty.
    pub(crate) fn add_entry<T>(&self, mut operation: impl FnMut() -> io::Result<T>) -> io::Result<T> {
        let result = match (operation(), &self.parent) {
            (Err(not_found), Some(parent)) if not_found.kind() == ErrorKind::NotFound => {
                match std::fs::create_dir(self.environment.root.join(self.path())) {
                    // The directory exists, so something else was not found.
                    Err(error) if error.kind() == ErrorKind::AlreadyExists => return Err(not_found),
                    created => created?,
                }
                let change = parent.note_change();
                locked(&self.state).created_by_change = change;
                operation()
            }
            (result, _) => result,
        };

        self.note_change();
        result
    }

    pub(crate) fn open(&self, name: &str) -> io::Result<File> {
        self.open_with(name, &mut OpenOptions::new())
    }

    pub(crate) fn open_or_create(&self, name: &str) -> io::Result<File> {
        self.add_entry(|| self.open_with(name, OpenOptions::new().create(true)))
    }

    fn open_with(&self, name: &str, options: &mut OpenOptions) -> io::Result<File> {
        let state = locked(&self.state);
        self.environment.open(&state.path_of(name), options)
    }

    /// Renames the path `from` to `to`, and updates the paths of `subtree`, the directories at and below `from`. They
    /// stay locked meanwhile, so that no other thread uses an old path.
    pub(crate) fn rename_with_subtree(
        environment: &Environment,
        subtree: &[Arc<Directory>],
        from: &str,
        to: &str,
    ) -> io::Result<()> {
        let states: Vec<_> = subtree.iter().map(|directory| locked(&directory.state)).collect();
        os::rename(&environment.root.join(from), &environment.root.join(to))?;
        for mut state in states {
            state.path = state.path.replacen(from, to, 1);
        }
        Ok(())
    }

    /// Writes a whole file, in place or staged, and defers its fsync.
    pub(crate) fn write(&self, name: &str, bytes: &[u8], mode: WriteMode) -> Result<(), DiskError> {
        let write = || {
            let mut state = locked(&self.state);
            state.deferred.remove(name);
            let path = state.content_path(name, mode);
            let mut file = self
                .environment
                .open(&path, OpenOptions::new().create(true).truncate(true))?;
            self.environment.note_empty(&file)?;
            file.write_all(bytes)?;
            state.defer(name, mode);
            Ok(())
        };

        self.check()?;
        self.add_entry(write).map_err(|error| self.error(name, error))
    }

    /// Marks a file as deferred. A file that is already staged stays so.
    pub(crate) fn defer_flush(&self, name: &str) {
        let mut state = locked(&self.state);
        let mode = state
            .deferred
            .get(name)
            .map_or(WriteMode::InPlace, |deferred| deferred.mode);
        state.defer(name, mode);
    }

    /// Requests a deferred flush of the whole directory. It is carried out before the next flush of a file in one of
    /// its subdirectories.
    pub(crate) fn request_flush(&self) {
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

    /// Drops the deferred work for a file that is about to be removed.
    pub(crate) fn cancel(&self, name: &str) {
        locked(&self.state).deferred.remove(name);
    }

    /// Drops all deferred work, because the directory is about to be removed.
    pub(crate) fn cancel_all(&self) {
        locked(&self.state).deferred.clear();
    }

    pub(crate) fn has_deferred(&self) -> bool {
        !locked(&self.state).deferred.is_empty()
    }

    pub(crate) fn is_staged(&self, name: &str) -> bool {
        locked(&self.state)
            .deferred
            .get(name)
            .is_some_and(Deferred::is_staged)
    }

    /// The names of the `.tmp` files.
    pub(crate) fn staged_names(&self) -> Vec<String> {
        let state = locked(&self.state);
        let staged = state.deferred.iter().filter(|(_, deferred)| deferred.is_staged());
        staged.map(|(name, _)| format!("{name}{STAGED_SUFFIX}")).collect()
    }

    /// Makes a file durable, and before it everything that was deferred in the directory. Opens the file if none is given.
    pub(crate) fn flush_file(&self, name: &str, file: Option<&File>) -> Result<(), DiskError> {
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
    pub(crate) fn finish_all(&self) -> Result<(), DiskError> {
        let names: Vec<String> = locked(&self.state).deferred.keys().cloned().collect();
        names.iter().try_for_each(|name| self.finish(name))?;
        self.check()
    }

    /// Flushes one deferred file, and renames it if it is staged. A failure becomes the directory's permanent error.
    pub(crate) fn finish(&self, name: &str) -> Result<(), DiskError> {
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
            let Some(wanted) = state.deferred.get(name) else { return Ok(()) };
            // Choose the file for this round. If the wanted file is staged, all unstaged files come before it.
            let (next, deferred) = match state.first_unstaged() {
                Some((unstaged, deferred)) if wanted.is_staged() => (unstaged.clone(), *deferred),
                _ => (name.to_owned(), *wanted),
            };
            let file = self
                .environment
                .open(&state.content_path(&next, deferred.mode), &mut OpenOptions::new())?;
            drop(state);

            self.environment.sync(&file)?;
            drop(file);
            let is_committed = self.commit(&next, deferred)?;
            if is_committed && next == name {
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
        let must_wait = deferred.is_staged() && state.first_unstaged().is_some();
        if is_rewritten || must_wait {
            return Ok(false);
        }

        if deferred.is_staged() {
            let root = &self.environment.root;
            let target = root.join(state.path_of(name));
            _replaced = cfg!(unix).then(|| File::open(&target));
            os::rename(&root.join(state.content_path(name, WriteMode::Staged)), &target)?;
            state.latest_change += 1;
        }

        state.deferred.remove(name);
        Ok(true)
    }

    /// Makes the directory's own name and the names in it durable. Costs nothing if they already are.
    pub(crate) fn sync_names(&self) -> Result<(), DiskError> {
        let State { created_by_change, latest_change, .. } = *locked(&self.state);
        self.sync_up_to(latest_change)?;
        match &self.parent {
            Some(parent) => parent.sync_up_to(created_by_change),
            None => Ok(()),
        }
    }

    /// Syncs the directory until the change with this number is durable.
    fn sync_up_to(&self, change: u64) -> Result<(), DiskError> {
        let mut state = locked(&self.state);
        while state.synced_change < change {
            let path = state.path.clone();
            let covered_change = state.latest_change;

            // Release the lock during the fsync.
            drop(state);
            let synced = self
                .environment
                .descriptors
                .retry(|| os::sync_directory(&self.environment.root.join(&path)));
            state = locked(&self.state);
            if_found(synced).map_err(|error| disk_error(&state.path_of(""), error))?;

            // If the directory was renamed meanwhile, the sync may have missed it.
            if state.path == path {
                state.synced_change = state.synced_change.max(covered_change);
            }
        }
        Ok(())
    }

    /// If there are many directories, tries to do the work of [`Directory::finish_all`] with one sync of the file system.
    /// The caller must still call that for each: it finishes what is left, and reports the errors.
    pub(crate) fn finish_together(directories: &[Arc<Directory>]) {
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
        let mut paths: Vec<PathBuf> = Vec::new();
        let mut snapshots = Vec::new();
        for directory in directories {
            let state = locked(&directory.state);
            paths.push(environment.root.join(&state.path));
            snapshots.push(Unsynced { latest_change: state.latest_change, deferred: state.deferred.clone() });
        }

        let synced = environment.descriptors.retry(|| os::sync_file_systems(&paths));
        if synced.is_ok() {
            for (directory, snapshot) in directories.iter().zip(snapshots) {
                directory.mark_synced(snapshot);
            }
        }
    }

    /// Records that a sync of the file system has made everything in `snapshot` durable.
    fn mark_synced(&self, snapshot: Unsynced) {
        // A staged file is committed only after all unstaged files are.
        let (staged, unstaged): (Vec<_>, Vec<_>) =
            snapshot.deferred.into_iter().partition(|(_, file)| file.is_staged());
        for (name, deferred) in unstaged.into_iter().chain(staged) {
            // A file that cannot be committed stays deferred, and `finish_all` tries again.
            let _ = self.commit(&name, deferred);
        }

        let mut state = locked(&self.state);
        state.synced_change = state.synced_change.max(snapshot.latest_change);
    }
}
