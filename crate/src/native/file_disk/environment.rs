//! What the directories and threads of one disk share: its root, its descriptors and its flush log.
//!
//! The *flush log* exists only where a power cut is emulated. It records how many bytes of each file were flushed.

use std::fs::{File, OpenOptions};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use super::descriptors::Descriptors;
use crate::native::logging::STORAGE;
use crate::native::power_cut::FlushLog;

#[derive(Debug)]
pub(super) struct Environment {
    pub root: PathBuf,
    pub descriptors: Descriptors,
    pub flush_log: OnceLock<FlushLog>,
}

impl Environment {
    pub(crate) fn open(&self, path: &str, options: &mut OpenOptions) -> io::Result<File> {
        let path = self.root.join(path);
        self.descriptors.retry(|| options.read(true).write(true).open(&path))
    }

    /// Records in the flush log that nothing of the file is flushed. Must be called for an empty file, which may have
    /// the inode of one that is gone.
    pub(crate) fn note_empty(&self, file: &File) -> io::Result<()> {
        match self.flush_log.get() {
            Some(flush_log) => flush_log.note(file, 0),
            None => Ok(()),
        }
    }

    /// Syncs the content of a file, and records its length in the flush log.
    pub(crate) fn sync(&self, file: &File) -> io::Result<()> {
        let Some(flush_log) = self.flush_log.get() else { return file.sync_data() };
        // What is appended meanwhile may not be on the disk.
        let len = file.metadata()?.len();
        file.sync_data()?;
        flush_log.note(file, len)
    }

    /// Removes a file or a directory tree. Returns whether it existed.
    pub(crate) fn remove(&self, path: &str) -> io::Result<bool> {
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
pub(super) fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}
