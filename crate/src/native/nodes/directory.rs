//! Directories for the data of nodes and runs.

use std::io;
use std::path::{Path, PathBuf};

use crate::native::file_disk::remove_directory;

/// Refuses a directory that `log.dirs` cannot name. A node would write to other directories instead.
pub(crate) fn check_data_directory(directory: &Path) -> io::Result<()> {
    let absolute = std::path::absolute(directory)?;
    let problem = match absolute.to_str() {
        None => "is not valid UTF-8, which log.dirs must be",
        Some(path) if path.contains(',') => "has a comma, which separates directories in log.dirs",
        Some(_) => return Ok(()),
    };
    Err(io::Error::new(io::ErrorKind::InvalidInput, format!("the path {} {problem}", absolute.display())))
}

/// A directory that is removed when this value is dropped.
#[derive(Debug)]
pub(crate) struct TemporaryDirectory {
    path: PathBuf,
}

impl TemporaryDirectory {
    pub(crate) fn create(name: &str) -> io::Result<TemporaryDirectory> {
        let parent = std::env::temp_dir();
        let variable = if cfg!(windows) { "TMP" } else { "TMPDIR" };
        check_data_directory(&parent)
            .map_err(|error| io::Error::new(error.kind(), format!("{error}. Set {variable} to another directory.")))?;

        // The name may be an experiment's path, so keep only characters that are safe in a file name.
        let name: String = name
            .chars()
            .filter(|c| c.is_alphanumeric() || *c == '-')
            .take(40)
            .collect();

        let mut attempt = 0;
        loop {
            let path = parent.join(format!("steplog-{name}-{}-{attempt}", std::process::id()));
            match std::fs::create_dir(&path) {
                Ok(()) => return Ok(TemporaryDirectory { path }),
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => attempt += 1,
                Err(error) => return Err(error),
            }
        }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }
}

impl Drop for TemporaryDirectory {
    fn drop(&mut self) {
        // Best effort: anything left over is in the system's temporary directory.
        let _ = remove_directory(&self.path);
    }
}
