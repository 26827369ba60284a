//! Parses the files of a partition that consist of fixed-size entries: `.index`, `.timeindex`, `.txnindex` and the
//! producer `.snapshot`. A [`Layout`] lists the fields of each kind, so that one parser serves them all.

use super::{File, FileKind, IndexEntry, TimeIndexEntry};
use crate::presentation::view::inspect::batch::read_signed_be;
use crate::presentation::view::safe_integer::js_safe;

/// Consecutive big-endian integer fields, each with its name and its length in bytes.
pub(super) type Integers = &'static [(&'static str, usize)];

pub(super) struct Layout {
    /// The fields at the start of the file, before the first entry.
    pub header: Integers,
    pub entry: Integers,
}

impl Layout {
    pub(crate) fn of(kind: FileKind) -> Option<Layout> {
        let (header, entry): (Integers, Integers) = match kind {
            FileKind::Index => (&[], &[("relative_offset", 4), ("position", 4)]),
            FileKind::TimeIndex => (&[], &[("timestamp", 8), ("relative_offset", 4)]),
            FileKind::TxnIndex => (
                &[],
                &[
                    ("version", 2),
                    ("producer_id", 8),
                    ("first_offset", 8),
                    ("last_offset", 8),
                    ("last_stable_offset", 8),
                ],
            ),
            FileKind::Snapshot => (
                &[("version", 2), ("crc", 4), ("producer_count", 4)],
                &[
                    ("producer_id", 8),
                    ("producer_epoch", 2),
                    ("last_sequence", 4),
                    ("last_offset", 8),
                    ("offset_delta", 4),
                    ("timestamp", 8),
                    ("coordinator_epoch", 4),
                    ("current_txn_first_offset", 8),
                ],
            ),
            FileKind::Log | FileKind::Other => return None,
        };
        Some(Layout { header, entry })
    }

    /// The whole entries before the first that is all zeros, which is where an index's preallocated space begins.
    pub(crate) fn entries<'a>(&self, file: &'a File) -> impl Iterator<Item = &'a [u8]> + use<'a> {
        let entries = file
            .bytes
            .get(total_bytes(self.header)..)
            .unwrap_or_default()
            .chunks_exact(total_bytes(self.entry));
        entries.take_while(|entry| entry.iter().any(|byte| *byte != 0))
    }

    /// The value of an entry's field, or `None` if this layout has no field of that name.
    pub(crate) fn value(&self, entry: &[u8], name: &str) -> Option<i64> {
        let mut start = 0;
        for &(field_name, length) in self.entry {
            if field_name == name {
                return entry.get(start..start + length).map(read_signed_be);
            }
            start += length;
        }
        None
    }

    /// The offset that an entry refers to. The two indexes store it relative to the segment's base offset, and the
    /// other files as `last_offset`.
    pub(crate) fn offset(&self, file: &File, entry: &[u8]) -> Option<i64> {
        let relative = self
            .value(entry, "relative_offset")
            .map(|relative| file.info.base_offset + relative);
        relative.or_else(|| self.value(entry, "last_offset")).map(js_safe)
    }
}

pub(super) fn total_bytes(integers: Integers) -> usize {
    integers.iter().map(|(_, length)| length).sum()
}

pub(super) fn parse_offset_index(file: &File) -> Vec<IndexEntry> {
    let entry = |(offset, position)| Some(IndexEntry { offset, position: usize::try_from(position).ok()? });
    offsets_with_field(file, "position")
        .into_iter()
        .filter_map(entry)
        .collect()
}

pub(super) fn parse_time_index(file: &File) -> Vec<TimeIndexEntry> {
    offsets_with_field(file, "timestamp")
        .into_iter()
        .map(|(offset, timestamp)| TimeIndexEntry { timestamp, offset })
        .collect()
}

/// The offset and one more field of each entry.
fn offsets_with_field(file: &File, field: &str) -> Vec<(i64, i64)> {
    let Some(layout) = Layout::of(file.info.kind) else { return Vec::new() };
    let pair = |entry| Some((layout.offset(file, entry)?, js_safe(layout.value(entry, field)?)));
    layout.entries(file).filter_map(pair).collect()
}
