//! A partition's directory (segments, indexes and checkpoints), as the page's Files tab shows it.
//!
//! A [`Directory`] holds the files in memory. They come from a simulated disk, or the user has opened them from a real
//! broker, so they may hold any bytes. The submodules add its queries: `segment` lists batches, `part` breaks bytes
//! down into fields, and `lookup` finds an offset.

mod entries;
mod lookup;
pub(crate) mod narration;
mod part;
pub(crate) mod replica;
mod segment;

#[cfg(target_arch = "wasm32")]
pub(crate) use self::{lookup::Lookup, part::FilePart, segment::SegmentPage};
pub(crate) use lookup::{IndexEntry, TimeIndexEntry};
pub(crate) use replica::ReplicaDirectory;
pub use segment::DamageKind;

use bytes::Bytes;
use serde::Serialize;

use crate::presentation::view::safe_integer::js_safe;

/// The name of a segment's file begins with its base offset, in this many digits.
const OFFSET_DIGITS: usize = 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum FileKind {
    Log,
    Index,
    TimeIndex,
    TxnIndex,
    Snapshot,
    /// Checkpoints, `partition.metadata`, and any unknown file.
    Other,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FileInfo {
    /// A file of the broker's log directory, such as a checkpoint, starts with `../`.
    pub name: String,
    pub kind: FileKind,
    /// The offset in the file's name, or 0 if it has none.
    pub base_offset: i64,
    /// Whether the name ends in `.deleted`, `.cleaned` or `.swap`. Such a file is not part of the log.
    pub is_temporary: bool,
    pub size: u64,
    /// How many bytes would survive a power cut.
    pub flushed: u64,
}

#[derive(Debug, Clone)]
struct File {
    info: FileInfo,
    /// The file's first bytes. They are fewer than `size` for a large file that the user has opened, and for an index
    /// without its preallocated zeros.
    bytes: Bytes,
}

/// Files by name. Methods that take a name return `None` if there is no such file.
#[derive(Debug, Clone, Default)]
pub struct Directory {
    files: Vec<File>,
}

impl Directory {
    /// Adds or replaces a file of `size` bytes, of which `bytes` are the first.
    pub fn add(&mut self, name: &str, bytes: Bytes, size: u64) {
        self.insert(File { info: FileInfo::new(name, size, size), bytes });
    }

    fn insert(&mut self, file: File) {
        let found = self
            .files
            .binary_search_by(|other| other.info.name.cmp(&file.info.name));
        match found {
            Ok(index) => self.files[index] = file,
            Err(index) => self.files.insert(index, file),
        }
    }

    /// The files, ordered by name.
    pub fn files(&self) -> Vec<FileInfo> {
        self.files.iter().map(|file| file.info.clone()).collect()
    }

    /// The bytes of a file. A simulated index has further zeros, up to its size.
    pub fn bytes(&self, name: &str) -> Option<&Bytes> {
        Some(&self.file(name)?.bytes)
    }

    /// The first offset that a power cut would lose, or the log's end.
    pub(crate) fn flushed_offset(&self) -> Option<i64> {
        let mut end = None;
        for segment in self.segments() {
            end = Some(segment.info.base_offset);
            for (position, batch) in segment.scan(0) {
                if position as u64 + batch.size_in_bytes() > segment.info.flushed {
                    return Some(batch.base_offset());
                }
                end = Some(batch.next_offset());
            }
        }
        end
    }

    fn file(&self, name: &str) -> Option<&File> {
        self.files.iter().find(|file| file.info.name == name)
    }

    /// The `.log` files, in offset order.
    fn segments(&self) -> impl Iterator<Item = &File> {
        self.files
            .iter()
            .filter(|file| file.info.kind == FileKind::Log && !file.info.is_temporary)
    }

    /// The file of this kind that belongs to the same segment.
    fn sibling(&self, file: &File, kind: FileKind) -> Option<&File> {
        let segment = |info: &FileInfo| (info.base_offset, info.is_temporary);
        self.files
            .iter()
            .find(|other| other.info.kind == kind && segment(&other.info) == segment(&file.info))
    }

    /// The entries of a segment's offset index. A missing index has none.
    fn offset_index(&self, segment: &File) -> Vec<IndexEntry> {
        self.sibling(segment, FileKind::Index)
            .map(entries::parse_offset_index)
            .unwrap_or_default()
    }

    /// The entries of a segment's time index. A missing index has none.
    fn time_index(&self, segment: &File) -> Vec<TimeIndexEntry> {
        self.sibling(segment, FileKind::TimeIndex)
            .map(entries::parse_time_index)
            .unwrap_or_default()
    }
}

impl FileInfo {
    fn new(name: &str, size: u64, flushed: u64) -> FileInfo {
        let without_temporary_suffix = [".deleted", ".cleaned", ".swap"]
            .iter()
            .find_map(|suffix| name.strip_suffix(suffix));
        let extension = without_temporary_suffix
            .unwrap_or(name)
            .rsplit_once('.')
            .map(|(_, extension)| extension);
        let kind = match extension {
            Some("log") => FileKind::Log,
            Some("index") => FileKind::Index,
            Some("timeindex") => FileKind::TimeIndex,
            Some("txnindex") => FileKind::TxnIndex,
            Some("snapshot") => FileKind::Snapshot,
            _ => FileKind::Other,
        };

        let digits = name.get(..OFFSET_DIGITS);
        let base_offset = digits.and_then(|digits| digits.parse().ok()).map_or(0, js_safe);
        let is_temporary = without_temporary_suffix.is_some();
        FileInfo { name: name.to_owned(), kind, base_offset, is_temporary, size, flushed }
    }
}
