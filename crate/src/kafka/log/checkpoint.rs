//! Kafka's text checkpoints (`CheckpointFile`): the version 0, the number of entries, then one entry per line. A
//! checkpoint is replaced atomically: written to a temporary file, flushed and renamed.

use crate::basics::ordered::BTreeMap;
use crate::protocol::disk::{Disk, DiskError, is_blank, read_file};

/// Why a checkpoint could not be read or written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CheckpointError {
    Disk(DiskError),
    /// The file is not in Kafka's format.
    Malformed {
        path: String,
        /// Counted from 1, or 0 if the error is in the file's name.
        line: u32,
        expected: &'static str,
    },
}

impl std::fmt::Display for CheckpointError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            CheckpointError::Disk(error) => error.fmt(f),
            CheckpointError::Malformed { path, line: 0, expected } => write!(f, "{path}: expected {expected}"),
            CheckpointError::Malformed { path, line, expected } => {
                write!(f, "{path}, line {line}: expected {expected}")
            }
        }
    }
}

impl std::error::Error for CheckpointError {}

impl From<DiskError> for CheckpointError {
    fn from(error: DiskError) -> CheckpointError {
        CheckpointError::Disk(error)
    }
}

/// Reads a checkpoint with entries `topic partition offset`: recovery points, log start offsets, high watermarks.
/// Empty if the file does not exist.
pub fn read_offset_checkpoint(
    disk: &mut dyn Disk,
    path: &str,
) -> Result<BTreeMap<(String, i32), i64>, CheckpointError> {
    let entries = read_entries(disk, path, "topic partition offset", |words| match words {
        [topic, partition, offset] => {
            let valid_offsets = -1..=super::file_names::OFFSET_MAX;
            let offset = offset.parse().ok().filter(|offset| valid_offsets.contains(offset))?;
            Some(((topic.to_string(), partition.parse().ok()?), offset))
        }
        _ => None,
    })?;
    Ok(entries.into_iter().collect())
}

/// Writes a checkpoint in the format of [`read_offset_checkpoint`].
pub(crate) fn write_offset_checkpoint(
    disk: &mut dyn Disk,
    path: &str,
    offsets: &BTreeMap<(String, i32), i64>,
) -> Result<(), DiskError> {
    disk.replace(path, &encode_offset_checkpoint(offsets))
}

pub(crate) fn encode_offset_checkpoint(offsets: &BTreeMap<(String, i32), i64>) -> Vec<u8> {
    encode_entries(
        offsets
            .iter()
            .map(|((topic, partition), offset)| format!("{topic} {partition} {offset}")),
    )
}

/// Reads all entries, passing each line's fields to `parse`. Empty if the file does not exist.
pub(super) fn read_entries<T>(
    disk: &mut dyn Disk,
    path: &str,
    expected: &'static str,
    parse: impl Fn(&[&str]) -> Option<T>,
) -> Result<Vec<T>, CheckpointError> {
    let bytes = match read_file(disk, path) {
        // Kafka creates the file at start-up and leaves it empty until it has an entry to write.
        Ok(bytes) if is_blank(&bytes) => return Ok(Vec::new()),
        Ok(bytes) => bytes,
        Err(DiskError::NotFound { .. }) => return Ok(Vec::new()),
        Err(error) => return Err(error.into()),
    };

    const VERSION_LINE: u32 = 1;
    const COUNT_LINE: u32 = 2;
    const FIRST_ENTRY_LINE: u32 = 3;
    let malformed = |line, expected| CheckpointError::Malformed { path: path.to_owned(), line, expected };
    let text = std::str::from_utf8(&bytes).map_err(|_| malformed(VERSION_LINE, "text"))?;
    let mut lines = text.lines();
    if lines.next() != Some("0") {
        return Err(malformed(VERSION_LINE, "version 0"));
    }

    let count: usize = lines
        .next()
        .and_then(|line| line.parse().ok())
        .ok_or(malformed(COUNT_LINE, "the number of entries"))?;

    let mut entries = Vec::new();
    for (line_number, line) in (FIRST_ENTRY_LINE..).zip(lines) {
        let words: Vec<&str> = line.split_whitespace().collect();
        entries.push(parse(&words).ok_or(malformed(line_number, expected))?);
    }
    if entries.len() != count {
        return Err(malformed(COUNT_LINE, "the number of entries that follow"));
    }

    Ok(entries)
}

pub(super) fn encode_entries(entries: impl ExactSizeIterator<Item = String>) -> Vec<u8> {
    let mut text = format!("0\n{}\n", entries.len());
    for entry in entries {
        text.push_str(&entry);
        text.push('\n');
    }
    text.into_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::disk::MemoryDisk;

    #[test]
    fn a_checkpoint_round_trips_in_kafkas_format() {
        let mut disk = MemoryDisk::new();
        let offsets = BTreeMap::from([(("a".to_owned(), 0), 7), (("b-c".to_owned(), 12), 0)]);
        write_offset_checkpoint(&mut disk, "recovery-point-offset-checkpoint", &offsets).unwrap();
        let bytes = read_file(&mut disk, "recovery-point-offset-checkpoint").unwrap();
        assert_eq!(bytes, "0\n2\na 0 7\nb-c 12 0\n");
        assert_eq!(read_offset_checkpoint(&mut disk, "recovery-point-offset-checkpoint"), Ok(offsets));
        assert_eq!(read_offset_checkpoint(&mut disk, "missing"), Ok(BTreeMap::new()));
        disk.replace("empty", b"").unwrap();
        assert_eq!(read_offset_checkpoint(&mut disk, "empty"), Ok(BTreeMap::new()));
    }

    #[test]
    fn a_malformed_checkpoint_reports_the_line() {
        let mut disk = MemoryDisk::new();
        for (text, line) in [("1\n0\n", 1), ("0\nx\n", 2), ("0\n2\na 0 7\n", 2), ("0\n1\na 0\n", 3)] {
            disk.replace("c", text.as_bytes()).unwrap();
            match read_offset_checkpoint(&mut disk, "c") {
                Err(CheckpointError::Malformed { line: found, .. }) => assert_eq!(found, line, "{text:?}"),
                other => panic!("{text:?}: {other:?}"),
            }
        }
    }
}
