//! Files and directories on Unix.

use std::fs::{File, Metadata, TryLockError};
use std::io::{self, IoSlice};
use std::ops::Range;
pub(crate) use std::os::unix::fs::FileExt;
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::{Path, PathBuf};

use rustix::fs::{FlockOperation, fcntl_lock};
use rustix::io::Errno;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// `OPEN_MAX` of macOS, which reports an unlimited hard limit but may refuse a higher soft limit.
const MACOS_OPEN_MAX: u64 = 10_240;

/// Writes a prefix of `slices` at `position`, and returns its length.
pub(crate) fn write_vectored_at(file: &File, slices: &[IoSlice<'_>], position: u64) -> io::Result<usize> {
    Ok(rustix::io::pwritev(file, slices, position)?)
}

/// Allocates blocks for a range of a file, without changing its length. Fails if a write there would exceed `ulimit -f`.
#[cfg(target_os = "linux")]
pub(crate) fn preallocate(file: &File, range: Range<u64>) -> io::Result<()> {
    let size_limit = getrlimit(Resource::Fsize).current;
    if size_limit.is_some_and(|limit| range.end > limit) {
        return Err(Errno::FBIG.into());
    }
    Ok(rustix::fs::fallocate(file, rustix::fs::FallocateFlags::KEEP_SIZE, range.start, range.end - range.start)?)
}

#[cfg(not(target_os = "linux"))]
pub fn preallocate(_file: &File, _range: Range<u64>) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Makes the names in a directory durable.
pub(crate) fn sync_directory(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_all()
}

/// Makes everything durable on the file systems that hold these directories. Only Linux has a call that waits for that.
#[cfg(target_os = "linux")]
pub(crate) fn sync_file_systems(directories: &[PathBuf]) -> io::Result<()> {
    let mut devices = std::collections::BTreeSet::new();
    for directory in directories {
        let device = match directory.metadata() {
            Ok(metadata) => metadata.dev(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            Err(error) => return Err(error),
        };

        // Each file system is synced once, at the first directory on it.
        if devices.insert(device) {
            rustix::fs::syncfs(File::open(directory)?)?;
        }
    }
    Ok(())
}

#[cfg(not(target_os = "linux"))]
pub fn sync_file_systems(_directories: &[PathBuf]) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Locks a file against other processes until it is closed.
///
/// Apache Kafka takes an `fcntl` lock and steplog 0.1.0 an `flock`. On Linux neither excludes the other, so both are
/// taken.
pub(crate) fn try_lock(file: &File) -> Result<(), TryLockError> {
    file.try_lock()?;

    let take_fcntl_lock = || fcntl_lock(file, FlockOperation::NonBlockingLockExclusive);
    let mut result = take_fcntl_lock();
    // On macOS, NFS and SMB the two kinds do exclude each other, so the conflict may be with our own `flock`.
    if result.is_err() && file.unlock().is_ok() {
        result = take_fcntl_lock();
    }

    result.map_err(|error| match error {
        Errno::AGAIN | Errno::ACCESS => TryLockError::WouldBlock,
        error => TryLockError::Error(error.into()),
    })
}

/// The total and the usable bytes of the volume that holds `directory`.
pub(crate) fn space(directory: &Path) -> io::Result<(u64, u64)> {
    let space = rustix::fs::statvfs(directory)?;
    Ok((space.f_blocks.saturating_mul(space.f_frsize), space.f_bavail.saturating_mul(space.f_frsize)))
}

pub(crate) fn rename(from: &Path, to: &Path) -> io::Result<()> {
    std::fs::rename(from, to)
}

/// Copies the group and the owner, each where possible. Any member of a group can give a file to that group, but only
/// root can give it to another user.
pub(crate) fn copy_owner(from: &Metadata, to: &File) {
    let _ = fchown(to, None, Some(from.gid()));
    let _ = fchown(to, Some(from.uid()), None);
}

/// Identifies a file within its volume, across renames.
pub(crate) fn file_identity(file: &File) -> io::Result<u64> {
    Ok(file.metadata()?.ino())
}

/// How many files and sockets this process may have open. `None` if there is no limit.
pub(crate) fn open_file_limit() -> Option<u64> {
    getrlimit(Resource::Nofile).current
}

/// Raises the soft limit, usually 1024, to the hard limit, as a JVM does.
pub(crate) fn raise_open_file_limit() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let raise = |current| setrlimit(Resource::Nofile, Rlimit { current, maximum });
    if raise(maximum).is_err() && current.is_some_and(|current| current < MACOS_OPEN_MAX) {
        // If this fails too, the error for the first file over the limit names `ulimit`.
        let _ = raise(Some(MACOS_OPEN_MAX));
    }
}

/// Whether an error means that the process has reached [`open_file_limit`], or the system its own limit.
pub(crate) fn is_out_of_descriptors(error: &io::Error) -> bool {
    matches!(Errno::from_io_error(error), Some(Errno::MFILE | Errno::NFILE))
}
