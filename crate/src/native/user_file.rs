//! Writes a file of the user's, so that a failure leaves it as it was.

use std::fs::{self, File, Metadata};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use tempfile::{Builder, NamedTempFile};

use super::os;

/// The most symbolic links to follow, as on Linux.
const LINKS_MAX: usize = 40;

/// Writes a complete new file in the same directory, and then renames it to `path`. If `path` is a symbolic link, its
/// target is replaced. An existing file keeps its mode, owner and group. An error says what has become of the file, but
/// not its name.
///
/// Install [`os::StopSignals`] first, so that Ctrl-C cannot leave the new file behind.
pub(super) fn write(path: &Path, contents: &[u8]) -> io::Result<()> {
    let replace = || {
        let target = follow_links(path)?;
        let temporary = temporary_beside(&target, contents, replaced_file(&target)?)?.into_temp_path();
        // Unlike `persist`, this waits on Windows for a virus scanner or an editor that has the file open.
        os::rename(&temporary, &target)
    };
    replace().map_err(|error| with_outcome(&error, path))
}

/// Creates a new file, and fails with `AlreadyExists` if the path exists. A failure leaves no part of the new file.
pub(super) fn create(path: &Path, contents: &[u8]) -> io::Result<()> {
    let temporary = temporary_beside(path, contents, None).map_err(|error| with_outcome(&error, path))?;
    temporary.persist_noclobber(path)?;
    Ok(())
}

fn with_outcome(error: &io::Error, path: &Path) -> io::Error {
    let outcome = if path.exists() { "The file is unchanged." } else { "The file was not created." };
    io::Error::new(error.kind(), format!("{error}. {outcome}"))
}

/// The file that a path finally names. Unlike `canonicalize`, this also follows a link whose target does not exist yet.
fn follow_links(path: &Path) -> io::Result<PathBuf> {
    let mut path = path.to_owned();
    for _ in 0..LINKS_MAX {
        if !path.is_symlink() {
            return Ok(path);
        }
        let target = fs::read_link(&path)?;
        path.pop();
        path.push(target);
    }
    Err(io::Error::other("too many levels of symbolic links"))
}

/// The metadata of the file that is replaced, or `None` if there is no file yet.
fn replaced_file(path: &Path) -> io::Result<Option<Metadata>> {
    if !path.try_exists()? {
        return Ok(None);
    }
    if !path.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    // A rename would replace even a file that the user may not write. Opening it for writing fails in that case.
    let file = File::options().write(true).open(path)?;
    Ok(Some(file.metadata()?))
}

/// A complete file in the directory of `path`, which is removed unless it is persisted.
fn temporary_beside(path: &Path, contents: &[u8], replaced: Option<Metadata>) -> io::Result<NamedTempFile> {
    // The builder's own files are private, whereas a user's new file gets the usual mode.
    let mut temporary = Builder::new()
        .prefix(".steplog-")
        .suffix(".tmp")
        .make_in(path.parent().unwrap_or(path), |path| File::create_new(path))?;

    let file = temporary.as_file_mut();
    if let Some(replaced) = replaced {
        os::copy_owner(&replaced, file);
        file.set_permissions(replaced.permissions())?;
    }
    file.write_all(contents)?;
    // Some file systems report a full disk only here.
    file.sync_all()?;
    Ok(temporary)
}
