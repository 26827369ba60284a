//! The layouts of the files that consist of entries of a fixed size.

use super::{File, FileKind, IndexEntry, TimeIndexEntry};
use crate::presentation::view::inspect::signed;
use crate::presentation::view::safe_integer::js_safe;

/// Consecutive big-endian integer fields, each with its name and its length in bytes.
pub(super) type Integers = &'static [(&'static str, usize)];

pub(super) struct Layout {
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
            .get(size_of(self.header)..)
            .unwrap_or_default()
            .chunks_exact(size_of(self.entry));
        entries.take_while(|entry| entry.iter().any(|byte| *byte != 0))
    }

    /// An entry's field.
    pub(crate) fn value(&self, entry: &[u8], name: &str) -> Option<i64> {
        let index = self.entry.iter().position(|(field, _)| *field == name)?;
        let (before, from) = self.entry.split_at(index);
        let (_, length) = from.first()?;
        Some(signed(entry.get(size_of(before)..)?.get(..*length)?))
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

pub(super) fn size_of(integers: Integers) -> usize {
    integers.iter().map(|(_, length)| length).sum()
}

pub(super) fn index(file: &File) -> Vec<IndexEntry> {
    let entry = |(offset, position)| Some(IndexEntry { offset, position: usize::try_from(position).ok()? });
    pairs(file, "position").into_iter().filter_map(entry).collect()
}

pub(super) fn time_index(file: &File) -> Vec<TimeIndexEntry> {
    pairs(file, "timestamp")
        .into_iter()
        .map(|(offset, timestamp)| TimeIndexEntry { timestamp, offset })
        .collect()
}

/// The offset and one more field of each entry.
fn pairs(file: &File, field: &str) -> Vec<(i64, i64)> {
    let Some(layout) = Layout::of(file.info.kind) else { return Vec::new() };
    let pair = |entry| Some((layout.offset(file, entry)?, js_safe(layout.value(entry, field)?)));
    layout.entries(file).filter_map(pair).collect()
}
