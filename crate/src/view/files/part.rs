//! A part of a file with its fields: one batch, a page of entries, or a page of other bytes.

use bytes::Bytes;
use serde::Serialize;

use super::entries::{Integers, Layout, size_of};
use super::{Directory, File, FileKind, js_safe};
use crate::view::inspect::{Field, add_batch, add_batch_header, signed};

const PAGE_ENTRIES: usize = 16;
const PAGE_BYTES: usize = 1024;
/// How many records of a batch are broken down into fields.
const RECORDS_MAX: i32 = 1000;
/// How many characters of a field's text are shown. The part's `bytes` are never cut.
const VALUE_CHARS_MAX: usize = 120;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct FilePart {
    /// The position of `bytes` in the file.
    pub start: usize,
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Uint8Array"))]
    pub bytes: Bytes,
    /// The fields, whose ranges count from `start`.
    pub fields: Vec<Field>,
    /// A link for each entry that refers to an offset.
    pub links: Vec<LogLink>,
    /// A position in the previous part, and one in the next part, if those exist.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub previous: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<usize>,
}

/// What an entry of an index or a snapshot points to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct LogLink {
    pub offset: i64,
    /// The position in an entry of the offset index.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub position: Option<i64>,
    /// The timestamp in an entry of the time index.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timestamp: Option<i64>,
}

impl Directory {
    /// The part of a file that holds a position, or its last part.
    pub fn part(&self, name: &str, position: usize) -> Option<FilePart> {
        let file = self.file(name)?;
        Some(match Layout::of(file.info.kind) {
            Some(layout) => entries(file, &layout, position),
            None if file.info.kind == FileKind::Log => batch(file, position),
            None => lines(file, position),
        })
    }
}

impl FilePart {
    /// A part without fields. `end` is where the file's last part ends.
    fn new(file: &File, start: usize, length: usize, end: usize) -> FilePart {
        let after = (start + length).min(file.bytes.len());
        FilePart {
            start,
            bytes: file.bytes.slice(start.min(after)..after),
            fields: Vec::new(),
            links: Vec::new(),
            previous: start.checked_sub(1),
            next: (after < end).then_some(after),
        }
    }

    /// The page of [`PAGE_BYTES`] that holds `position`. The pages begin at the byte `first`.
    fn page(file: &File, first: usize, position: usize) -> FilePart {
        let position = position.min(file.bytes.len().saturating_sub(1)).saturating_sub(first);
        FilePart::new(file, first + position / PAGE_BYTES * PAGE_BYTES, PAGE_BYTES, file.bytes.len())
    }

    fn push(&mut self, name: String, value: String, start: usize, length: usize, depth: u8) {
        self.fields
            .push(Field { name, value, start, end: start + length, depth });
    }

    fn push_integers(&mut self, integers: Integers, mut start: usize, depth: u8) {
        for &(name, length) in integers {
            let Some(number) = self.bytes.get(start..start + length).map(signed) else { return };
            let number = if name == "crc" { i64::from(number as u32) } else { number };
            self.push(name.to_owned(), number.to_string(), start, length, depth);
            start += length;
        }
    }
}

/// The part with the batch at `position`. After the last whole batch, it has the remaining bytes, with the header's
/// fields as far as they go.
fn batch(file: &File, position: usize) -> FilePart {
    let mut scan = file.scan(0);
    let mut last = None;
    for (start, batch) in scan.by_ref() {
        let holds_position = position < start + batch.bytes().len();
        last = Some((start, batch));
        if holds_position {
            break;
        }
    }

    if let Some(damage) = scan.damage {
        let mut part = FilePart::page(file, damage.position, position);
        if part.start == damage.position {
            add_batch_header(&mut part.fields, &part.bytes, 0, 0);
        }
        return part;
    }

    let Some((start, batch)) = last else { return FilePart::page(file, 0, position) };
    let mut part = FilePart::new(file, start, batch.bytes().len(), file.bytes.len());
    add_batch(&mut part.fields, &batch, 0, 0, RECORDS_MAX);
    for field in &mut part.fields {
        if let Some((cut, _)) = field.value.char_indices().nth(VALUE_CHARS_MAX) {
            field.value.replace_range(cut.., "…");
        }
    }
    part
}

/// The page of entries that holds `position`. The first page also has the file's header.
fn entries(file: &File, layout: &Layout, position: usize) -> FilePart {
    let header_size = size_of(layout.header);
    let size = size_of(layout.entry);
    let count = layout.entries(file).count();
    let index_at_position = (position.saturating_sub(header_size) / size).min(count.saturating_sub(1));
    let first_index = index_at_position / PAGE_ENTRIES * PAGE_ENTRIES;

    let start = if first_index == 0 { 0 } else { header_size + first_index * size };
    let entries_end = header_size + count * size;
    let page_end = entries_end.min(header_size + (first_index + PAGE_ENTRIES) * size);

    // If the file ends inside an entry, the bytes of that incomplete entry are shown on the last page.
    let bytes_after_page = file.bytes.len().saturating_sub(page_end);
    let incomplete_size = if bytes_after_page < size { bytes_after_page } else { 0 };
    let mut part = FilePart::new(file, start, page_end + incomplete_size - start, entries_end.min(file.bytes.len()));
    if first_index == 0 {
        part.push_integers(layout.header, 0, 0);
    }

    for (index, entry) in layout.entries(file).enumerate().skip(first_index).take(PAGE_ENTRIES) {
        let at = header_size + index * size - start;
        part.push(format!("entry [{index}]"), format!("{size} B"), at, size, 0);
        part.push_integers(layout.entry, at, 1);

        if let Some(offset) = layout.offset(file, entry)
            && offset >= 0
        {
            let is_time_index = file.info.kind == FileKind::TimeIndex;
            let timestamp = if is_time_index { layout.value(entry, "timestamp").map(js_safe) } else { None };
            part.links
                .push(LogLink { offset, position: layout.value(entry, "position"), timestamp });
        }
    }
    part
}

/// The page that holds `position`, with a field for each line if the bytes are text.
fn lines(file: &File, position: usize) -> FilePart {
    let mut part = FilePart::page(file, 0, position);
    let bytes = part.bytes.clone();
    let text = std::str::from_utf8(&bytes)
        .ok()
        .filter(|text| text.chars().all(|c| !c.is_control() || c.is_whitespace()));

    // A checkpoint file has a line with its version, a line with its number of entries, and then the entries.
    let entry = match file.info.name.as_str() {
        "leader-epoch-checkpoint" => Some("leader_epoch start_offset"),
        name if name.ends_with("-offset-checkpoint") => Some("topic partition offset"),
        _ => None,
    };

    let mut start = 0;
    for (index, line) in text.unwrap_or_default().split_inclusive('\n').enumerate() {
        let name = match (entry, index) {
            (Some(_), 0) if part.start == 0 => "version",
            (Some(_), 1) if part.start == 0 => "entry_count",
            (entry, _) => entry.unwrap_or("line"),
        };
        part.push(name.to_owned(), line.trim_end().to_owned(), start, line.len(), 0);
        start += line.len();
    }
    part
}
