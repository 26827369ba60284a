//! Keeps track of a [`FileDisk`]'s open files and their directories, also when paths are renamed or removed.
//!
//! An open file is one for which the node has a [`FileId`]. Its descriptor may be evicted from the cache, and the file
//! is then reopened by its path. So each open file is *registered* under its directory and name, and an operation that
//! changes a path must update the files at and below it.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use super::directory::Directory;
use super::open_file::{Location, OpenFile};
use super::{FileDisk, disk_error};
use crate::protocol::disk::{Disk, DiskError, FileId};

/// A directory that the disk has accessed.
#[derive(Debug)]
pub(super) struct UsedDirectory {
    pub directory: Arc<Directory>,
    /// The open files in the directory, each with its name.
    files: BTreeSet<(Arc<str>, FileId)>,
}

impl FileDisk {
    /// The `Directory` for a path. It is registered, together with its parents, when it is first used.
    pub(super) fn directory(&mut self, path: &str) -> Arc<Directory> {
        if let Some(used) = self.directories.get(path) {
            return Arc::clone(&used.directory);
        }

        let is_log_dir = path.is_empty() || self.held.iter().any(|(log_dir, _)| log_dir == Path::new(path));
        let parent = (!is_log_dir).then(|| self.directory(split(path).0));
        let directory = Arc::new(Directory::new(Arc::clone(&self.environment), path, parent));
        let used = UsedDirectory { directory: Arc::clone(&directory), files: BTreeSet::new() };
        self.directories.insert(path.to_owned(), used);
        directory
    }

    pub(super) fn locate(&mut self, path: &str) -> Location {
        let (directory, name) = split(path);
        Location { directory: self.directory(directory), name: name.into() }
    }

    pub(super) fn register(&mut self, file: FileId, open_file: OpenFile) {
        if let Some(used) = self.directories.get_mut(&open_file.location.directory.path()) {
            used.files.insert((Arc::clone(&open_file.location.name), file));
        }
        self.open_files.insert(file, open_file);
    }

    /// Removes a file from the open files, and closes its descriptor.
    pub(super) fn unregister(&mut self, file: FileId) -> Option<OpenFile> {
        self.environment.descriptors.evict(file);
        let open_file = self.open_files.remove(&file)?;
        if let Some(used) = self.directories.get_mut(&open_file.location.directory.path()) {
            used.files.remove(&(Arc::clone(&open_file.location.name), file));
        }
        Some(open_file)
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
    fn files_at(&self, path: &str) -> Vec<FileId> {
        let (directory, name) = split(path);
        let Some(used) = self.directories.get(directory) else { return Vec::new() };
        let key = |file| (Arc::<str>::from(name), FileId(file));
        used.files
            .range(key(0)..=key(u32::MAX))
            .map(|(_, file)| *file)
            .collect()
    }

    /// The open files in the directories at and below a path.
    fn files_below(&self, path: &str) -> Vec<FileId> {
        self.tree(path)
            .flat_map(|used| &used.files)
            .map(|(_, file)| *file)
            .collect()
    }

    /// Prepares the open files at and below a path for the removal of their names. They cannot be reopened afterwards,
    /// so each keeps its descriptor.
    pub(super) fn detach_open_files(&mut self, path: &str) -> Result<(), DiskError> {
        self.write_buffered()?;
        for file in [self.files_at(path), self.files_below(path)].concat() {
            let (open_file, descriptor) = self.open_file_mut(file)?;
            open_file.removed = Some(descriptor);
            // The file stays open under its id, but is no longer listed in its directory or held by the cache.
            if let Some(open_file) = self.unregister(file) {
                self.open_files.insert(file, open_file);
            }
        }
        Ok(())
    }

    /// Prepares the removal of a path. Detaches the open files at and below it, cancels their deferred fsyncs, and
    /// drops the directories from the registry.
    pub(super) fn prepare_removal(&mut self, path: &str) -> Result<(), DiskError> {
        self.detach_open_files(path)?;

        let (parent, name) = split(path);
        if let Some(parent) = self.directories.get(parent) {
            parent.directory.cancel(name);
        }

        let directories: Vec<_> = self.tree(path).map(|used| Arc::clone(&used.directory)).collect();
        for directory in directories {
            directory.cancel_all();
            self.directories.remove(&directory.path());
        }
        Ok(())
    }

    /// Removes without a sync, and returns the directory that needs one, if there was anything to remove.
    pub(super) fn remove_unsynced(&mut self, path: &str) -> Result<Option<Arc<Directory>>, DiskError> {
        self.prepare_removal(path)?;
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
    pub(super) fn rename_unsynced(&mut self, from: &str, to: &str) -> Result<Arc<Directory>, DiskError> {
        let source = self.locate(from);
        let target = self.locate(to);

        // A deferred fsync or a queued flush would look for the file under its old name, so do both now.
        source.directory.finish(&source.name)?;
        let renamed_files = self.files_at(from);
        for file in &renamed_files {
            self.flush(*file)?;
        }

        // The rename replaces whatever is at the target.
        self.prepare_removal(to)?;
        // Windows does not rename a directory that holds open files.
        for file in self.files_below(from) {
            self.environment.descriptors.evict(file);
        }

        let subtree: Vec<_> = self.tree(from).map(|used| Arc::clone(&used.directory)).collect();
        let old_paths: Vec<_> = subtree.iter().map(|directory| directory.path()).collect();
        // `add_entry` creates the target's directory if it is missing.
        target
            .directory
            .add_entry(|| Directory::rename_with_subtree(&self.environment, &subtree, from, to))
            .map_err(|error| disk_error(from, error))?;

        // Register the directories and the files under their new paths.
        for path in old_paths {
            if let Some(used) = self.directories.remove(&path) {
                self.directories.insert(used.directory.path(), used);
            }
        }
        for file in renamed_files {
            if let Some(open_file) = self.unregister(file) {
                self.register(file, OpenFile { location: target.clone(), ..open_file });
            }
        }
        Ok(target.directory)
    }

    /// The used directories directly in `path`, followed by the directory at `path` itself.
    pub(super) fn children_and_directory(&mut self, path: &str) -> Vec<Arc<Directory>> {
        let top = self.directory(path);
        let from_top = self.directories.range(path.to_owned()..);

        let mut directories = Vec::new();
        for (_, used) in from_top.take_while(|(other, _)| other.starts_with(path)) {
            let parent = used.directory.parent.as_ref();
            if parent.is_some_and(|parent| Arc::ptr_eq(parent, &top)) {
                directories.push(Arc::clone(&used.directory));
            }
        }

        directories.push(top);
        directories
    }
}

/// Splits a path into its directory and its name.
fn split(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}
