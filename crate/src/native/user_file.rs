//! Writes a file of the user's, so that a failure leaves it as it was.

use std::fs::{self, File, Metadata};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use super::{os, random_seed};

/// The most symbolic links to follow, as on Linux.
const LINKS_MAX: usize = 40;

/// Writes a complete new file in the same directory, and then renames it to `path`. If `path` is a symbolic link, its
/// target is replaced. An existing file keeps its mode, owner and group. An error says what has become of the file, but
/// not its name.
///
/// Install [`os::StopSignals`] first, so that Ctrl-C cannot leave the new file behind.
pub(super) fn write(path: &Path, contents: &[u8]) -> io::Result<()> {
    write_and_rename(path, contents).map_err(|error| with_outcome(&error, path))
}

/// Creates a new file, and fails with `AlreadyExists` if the path exists. A failure leaves no part of the new file.
pub(super) fn create(path: &Path, contents: &[u8]) -> io::Result<()> {
    let file = File::create_new(path)?;
    fill(file, contents, None).map_err(|error| {
        discard(path);
        with_outcome(&error, path)
    })
}

fn with_outcome(error: &io::Error, path: &Path) -> io::Error {
    let outcome = if path.exists() { "The file is unchanged." } else { "The file was not created." };
    io::Error::new(error.kind(), format!("{error}. {outcome}"))
}

fn write_and_rename(path: &Path, contents: &[u8]) -> io::Result<()> {
    let target = follow_links(path)?;
    let replaced = replaced_file(&target)?;

    let temporary = target.with_file_name(format!(".steplog-{:016x}.tmp", random_seed()));
    let file = File::create_new(&temporary)?;
    fill(file, contents, replaced.as_ref())
        .and_then(|()| os::rename(&temporary, &target))
        .inspect_err(|_| discard(&temporary))
}

/// Removes a new file that is incomplete. A failure to do so is ignored, so that the caller reports the original error.
fn discard(path: &Path) {
    let _ = fs::remove_file(path);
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

fn fill(mut file: File, contents: &[u8], replaced: Option<&Metadata>) -> io::Result<()> {
    if let Some(replaced) = replaced {
        os::copy_owner(replaced, &file);
        file.set_permissions(replaced.permissions())?;
    }
    file.write_all(contents)?;
    // Some file systems report a full disk only here.
    file.sync_all()
}
