//! Files and directories on Windows.
//!
//! The standard library opens files with `FILE_SHARE_DELETE`, so an open file can be renamed or deleted. The directory
//! that contains it cannot be renamed.

use std::fs::{self, File, Metadata, OpenOptions, TryLockError};
use std::io::{self, ErrorKind, IoSlice};
use std::os::windows::fs::{FileExt as _, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::time::Duration;

use winsafe::co::ERROR;

use super::os_error;

/// A directory can be opened only with this flag.
const FILE_FLAG_BACKUP_SEMANTICS: u32 = 0x0200_0000;
/// A rename is retried after each of these delays, because a flush or a virus scanner holds a file only briefly.
const RENAME_DELAYS_MS: [u64; 7] = [1, 2, 5, 10, 30, 100, 350];

/// Positional reads and writes. Unlike on Unix they move the file's cursor, so nothing may rely on the cursor.
pub trait FileExt {
    fn read_at(&self, into: &mut [u8], position: u64) -> io::Result<usize>;
    fn read_exact_at(&self, into: &mut [u8], position: u64) -> io::Result<()>;
    fn write_all_at(&self, bytes: &[u8], position: u64) -> io::Result<()>;
}

impl FileExt for File {
    fn read_at(&self, into: &mut [u8], position: u64) -> io::Result<usize> {
        self.seek_read(into, position)
    }

    fn read_exact_at(&self, into: &mut [u8], position: u64) -> io::Result<()> {
        let mut done = 0;
        while done < into.len() {
            match self.seek_read(&mut into[done..], position + done as u64)? {
                0 => return Err(ErrorKind::UnexpectedEof.into()),
                read => done += read,
            }
        }
        Ok(())
    }

    fn write_all_at(&self, bytes: &[u8], position: u64) -> io::Result<()> {
        let mut done = 0;
        while done < bytes.len() {
            match self.seek_write(&bytes[done..], position + done as u64)? {
                0 => return Err(ErrorKind::WriteZero.into()),
                written => done += written,
            }
        }
        Ok(())
    }
}

/// Writes a prefix of `slices` at `position`, and returns its length. Windows has no buffered vectored write.
pub fn write_vectored_at(file: &File, slices: &[IoSlice<'_>], position: u64) -> io::Result<usize> {
    let parts: Vec<&[u8]> = slices.iter().map(|slice| &**slice).collect();
    let bytes = parts.concat();
    file.write_all_at(&bytes, position).map(|()| bytes.len())
}

/// Makes the names in a directory durable where the file system supports it. Apache Kafka skips this on Windows.
pub fn sync_directory(path: &Path) -> io::Result<()> {
    let directory = OpenOptions::new()
        .write(true)
        .custom_flags(FILE_FLAG_BACKUP_SEMANTICS)
        .open(path);
    match directory.and_then(|directory| directory.sync_all()) {
        Err(error) if error.kind() == ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

pub fn preallocate(_file: &File, _range: std::ops::Range<u64>) -> io::Result<()> {
    Err(ErrorKind::Unsupported.into())
}

/// Always fails, because flushing a whole volume needs an administrator's rights.
pub fn sync_file_systems(_directories: &[PathBuf]) -> io::Result<()> {
    Err(ErrorKind::Unsupported.into())
}

/// Renames a file, replacing `to`, or a directory.
///
/// If a file in the directory stays open, the files are moved one by one, which is not atomic.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    let mut delays = RENAME_DELAYS_MS.into_iter();
    loop {
        let error = match fs::rename(from, to) {
            Err(error) if is_in_use(&error) => error,
            result => return result,
        };
        match delays.next() {
            Some(delay) => std::thread::sleep(Duration::from_millis(delay)),
            None if from.is_dir() && !to.exists() => return move_files(from, to),
            None => return Err(error),
        }
    }
}

fn is_in_use(error: &io::Error) -> bool {
    has_code(error, ERROR::ACCESS_DENIED) || has_code(error, ERROR::SHARING_VIOLATION)
}

fn has_code(error: &io::Error, code: ERROR) -> bool {
    error.raw_os_error() == os_error(code).raw_os_error()
}

fn move_files(from: &Path, to: &Path) -> io::Result<()> {
    let mut names = fs::read_dir(from)?
        .map(|entry| Ok(entry?.file_name()))
        .collect::<io::Result<Vec<_>>>()?;
    // `partition.metadata` sorts last. After a crash, its topic id still identifies what remains of a deleted topic.
    names.sort();

    fs::create_dir(to)?;
    names
        .iter()
        .try_for_each(|name| rename(&from.join(name), &to.join(name)))?;

    match fs::remove_dir(from) {
        // It may be a shell's current directory. An empty directory is no reason to take the log directory offline.
        Err(error) if is_in_use(&error) => Ok(()),
        removed => removed,
    }
}

/// Locks a file against other processes until it is closed. Apache Kafka's JVM also uses `LockFileEx`.
pub fn try_lock(file: &File) -> Result<(), TryLockError> {
    file.try_lock()
}

/// The total and the usable bytes of the volume that holds `directory`.
pub fn space(directory: &Path) -> io::Result<(u64, u64)> {
    let mut total = 0;
    let mut usable = 0;
    let name = directory.to_str().ok_or(ErrorKind::InvalidFilename)?;
    winsafe::GetDiskFreeSpaceEx(Some(name), Some(&mut usable), Some(&mut total), None).map_err(os_error)?;
    Ok((total, usable))
}

/// Does nothing, because a new file inherits the access rights of its directory.
pub fn copy_owner(_from: &Metadata, _to: &File) {}

/// Identifies a file within its volume, across renames.
pub fn file_identity(file: &File) -> io::Result<u64> {
    Ok(winapi_util::file::information(file)?.file_index())
}

/// Reports no limit: Windows allows a process about 16 million handles.
pub fn open_file_limit() -> Option<u64> {
    None
}

/// There is no limit to raise.
pub fn raise_open_file_limit() {}

/// Whether an error means that the process has no handles left.
pub fn is_out_of_descriptors(error: &io::Error) -> bool {
    const WSAEMFILE: i32 = 10_024;
    has_code(error, ERROR::TOO_MANY_OPEN_FILES) || error.raw_os_error() == Some(WSAEMFILE)
}
