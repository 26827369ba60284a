//! Emulates the effect of a power cut on a node's files.
//!
//! After each fsync, the node records the file's flushed length in a [`FlushLog`]. Once the process has been killed,
//! [`cut`] truncates the unflushed data.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::Path;

use super::os::{FileExt, file_identity};
use crate::kafka::log::LOG_SUFFIX;
use crate::protocol::record::without_last_batches;

/// An entry of the flush log has two little-endian u64s: a file's inode, which survives renames, and its flushed
/// length.
const ENTRY_BYTES: usize = 16;

#[derive(Debug)]
pub struct FlushLog(File);

impl FlushLog {
    pub fn open(path: &Path) -> io::Result<FlushLog> {
        OpenOptions::new().append(true).create(true).open(path).map(FlushLog)
    }

    /// Records the file's flushed length. The entry needs no fsync: the page cache outlives the process.
    pub fn note(&self, file: &File, flushed: u64) -> io::Result<()> {
        let inode = file_identity(file)?;
        (&self.0).write_all(&[inode.to_le_bytes(), flushed.to_le_bytes()].concat())
    }

    /// The latest flushed length of each file, by inode.
    fn read(path: &Path) -> io::Result<BTreeMap<u64, u64>> {
        let bytes = match std::fs::read(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            read => read?,
        };

        let number = |bytes: &[u8]| bytes.first_chunk().map_or(0, |bytes| u64::from_le_bytes(*bytes));
        let (entries, _) = bytes.as_chunks::<ENTRY_BYTES>();
        Ok(entries
            .iter()
            .map(|entry| entry.split_at(ENTRY_BYTES / 2))
            .map(|(inode, flushed)| (number(inode), number(flushed)))
            .collect())
    }
}

/// Truncates every file below `directory` to its flushed length in `flushes`. With `batches`, each log segment loses at
/// most that many unflushed batches and other files stay intact, as if the kernel had written back the rest.
pub(crate) fn cut(directory: &Path, flushes: &Path, batches: Option<u32>) -> io::Result<()> {
    cut_below(directory, &FlushLog::read(flushes)?, batches)
}

fn cut_below(directory: &Path, flushed_lengths: &BTreeMap<u64, u64>, batches: Option<u32>) -> io::Result<()> {
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        let path = entry.path();
        if entry.file_type()?.is_dir() {
            cut_below(&path, flushed_lengths, batches)?;
            continue;
        }

        let file = OpenOptions::new().read(true).write(true).open(&path)?;
        let metadata = file.metadata()?;
        let flushed = flushed_lengths.get(&file_identity(&file)?).copied().unwrap_or(0);
        let unflushed = metadata.len().saturating_sub(flushed);
        if unflushed == 0 {
            continue;
        }

        // How many of the unflushed bytes survive.
        let kept_bytes = match batches {
            None => 0,
            Some(batches) if path.to_string_lossy().ends_with(LOG_SUFFIX) => {
                let mut tail = vec![0; usize::try_from(unflushed).unwrap_or(0)];
                file.read_exact_at(&mut tail, flushed)?;
                without_last_batches(tail.into(), batches)
            }
            Some(_) => unflushed,
        };
        file.set_len(flushed + kept_bytes)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unflushed_bytes_are_lost_even_after_a_rename() {
        let directory = tempfile::tempdir().unwrap();
        let logs = directory.path().join("logs");
        let flushes = directory.path().join("flushes");
        std::fs::create_dir_all(logs.join("t-0")).unwrap();
        let log = FlushLog::open(&flushes).unwrap();
        let write = |name: &str, bytes: &[u8]| {
            std::fs::write(logs.join(name), bytes).unwrap();
            File::open(logs.join(name)).unwrap()
        };
        let kept = write("t-0/a", b"12345");
        log.note(&kept, 2).unwrap();
        log.note(&kept, 3).unwrap();
        std::fs::rename(logs.join("t-0/a"), logs.join("b")).unwrap();
        write("c", b"123");
        cut(&logs, &flushes, Some(1)).unwrap();
        assert_eq!(std::fs::read(logs.join("b")).unwrap(), b"12345", "only logs lose batches");
        cut(&logs, &flushes, None).unwrap();
        assert_eq!(std::fs::read(logs.join("b")).unwrap(), b"123");
        assert_eq!(std::fs::read(logs.join("c")).unwrap(), b"");
    }
}
