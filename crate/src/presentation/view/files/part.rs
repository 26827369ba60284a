//! Divides a file into the *parts* that the Files tab shows one at a time, and breaks a part down into named fields.
//!
//! | File                                  | One part is                 |
//! |---------------------------------------|-----------------------------|
//! | a `.log` file                         | one batch                   |
//! | an index or a producer snapshot       | a page of entries           |
//! | any other, and a log's damaged end    | a page of [`PAGE_BYTES`]    |
//!
//! A `position` counts bytes from the start of the file, whereas a field's range counts from the start of its part.

use std::ops::Range;

use bytes::Bytes;
use serde::Serialize;

use super::entries::{Integers, Layout, total_bytes};
use super::{Directory, File, FileKind};
use crate::presentation::view::inspect::Field;
use crate::presentation::view::inspect::batch::{add_batch, add_batch_header, read_signed_be};
use crate::presentation::view::safe_integer::js_safe;

const PAGE_ENTRIES: usize = 16;
const PAGE_BYTES: usize = 1024;
/// How many records of a batch are broken down into fields.
const RECORDS_MAX: i32 = 1000;
/// How many characters of a field's text are shown. The part's `bytes` are never shortened.
const VALUE_CHARS_MAX: usize = 120;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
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
            Some(layout) => entries_part(file, &layout, position),
            None if file.info.kind == FileKind::Log => batch_part(file, position),
            None => lines_part(file, position),
        })
    }
}

impl FilePart {
    /// The part with this range of the file, without fields yet. It is the last part if it reaches `content_end`.
    fn new(file: &File, range: Range<usize>, content_end: usize) -> FilePart {
        let start = range.start;
        let end = range.end.min(file.bytes.len());
        FilePart {
            start,
            bytes: file.bytes.slice(start.min(end)..end),
            fields: Vec::new(),
            links: Vec::new(),
            previous: start.checked_sub(1),
            next: (end < content_end).then_some(end),
        }
    }

    /// The page of [`PAGE_BYTES`] that holds `position`, or the last page. The first page begins at `pages_start`.
    fn page(file: &File, pages_start: usize, position: usize) -> FilePart {
        let last_position = file.bytes.len().saturating_sub(1);
        let page_index = position.min(last_position).saturating_sub(pages_start) / PAGE_BYTES;
        let start = pages_start + page_index * PAGE_BYTES;
        FilePart::new(file, start..start + PAGE_BYTES, file.bytes.len())
    }

    /// Adds a field. Its `depth` is 0, or 1 if it is inside the previous field of depth 0.
    fn push(&mut self, name: String, value: String, start: usize, length: usize, depth: u8) {
        self.fields
            .push(Field { name, value, start, end: start + length, depth });
    }

    /// Adds a field for each of the consecutive `integers`, as far as the part's bytes go.
    fn push_integers(&mut self, integers: Integers, mut start: usize, depth: u8) {
        for &(name, length) in integers {
            let Some(number) = self.bytes.get(start..start + length).map(read_signed_be) else { return };
            // The CRC is the only unsigned field.
            let number = if name == "crc" { i64::from(number as u32) } else { number };
            self.push(name.to_owned(), number.to_string(), start, length, depth);
            start += length;
        }
    }
}

/// The part with the batch at `position`. After the last whole batch, it has the remaining bytes, with the header's
/// fields as far as they go.
fn batch_part(file: &File, position: usize) -> FilePart {
    // Scan up to the batch that holds the position. If there is none, this leaves the file's last batch.
    let mut scan = file.scan(0);
    let mut last_scanned = None;
    for (start, batch) in scan.by_ref() {
        let holds_position = position < start + batch.bytes().len();
        last_scanned = Some((start, batch));
        if holds_position {
            break;
        }
    }

    // The scan reaches damaged bytes only if the position lies after the last whole batch.
    if let Some(damage) = scan.damage {
        let mut part = FilePart::page(file, damage.position, position);
        if part.start == damage.position {
            add_batch_header(&mut part.fields, &part.bytes, /* start */ 0, /* depth */ 0);
        }
        return part;
    }

    let Some((start, batch)) = last_scanned else { return FilePart::page(file, 0, position) };
    let mut part = FilePart::new(file, start..start + batch.bytes().len(), file.bytes.len());
    add_batch(&mut part.fields, &batch, /* start */ 0, /* depth */ 0, RECORDS_MAX);
    for field in &mut part.fields {
        if let Some((cut, _)) = field.value.char_indices().nth(VALUE_CHARS_MAX) {
            field.value.replace_range(cut.., "…");
        }
    }
    part
}

/// The page of entries that holds `position`. The first page also has the file's header.
fn entries_part(file: &File, layout: &Layout, position: usize) -> FilePart {
    let header_size = total_bytes(layout.header);
    let entry_size = total_bytes(layout.entry);
    let entry_count = layout.entries(file).count();
    let position_of_entry = |index: usize| header_size + index * entry_size;

    // A position after the last entry selects the last page.
    let selected_index = (position.saturating_sub(header_size) / entry_size).min(entry_count.saturating_sub(1));
    let first_index = selected_index / PAGE_ENTRIES * PAGE_ENTRIES;
    let is_first_page = first_index == 0;

    let page_start = if is_first_page { 0 } else { position_of_entry(first_index) };
    let entries_end = position_of_entry(entry_count);
    let page_end = entries_end.min(position_of_entry(first_index + PAGE_ENTRIES));

    // If the file ends inside an entry, the bytes of that incomplete entry are shown on the last page.
    let bytes_after_page = file.bytes.len().saturating_sub(page_end);
    let incomplete_size = if bytes_after_page < entry_size { bytes_after_page } else { 0 };

    let mut part = FilePart::new(file, page_start..page_end + incomplete_size, entries_end.min(file.bytes.len()));
    if is_first_page {
        part.push_integers(layout.header, /* start */ 0, /* depth */ 0);
    }
    for (index, entry) in layout.entries(file).enumerate().skip(first_index).take(PAGE_ENTRIES) {
        let start_in_part = position_of_entry(index) - page_start;
        part.push(format!("entry [{index}]"), format!("{entry_size} B"), start_in_part, entry_size, /* depth */ 0);
        part.push_integers(layout.entry, start_in_part, /* depth */ 1);
        part.links.extend(log_link(file, layout, entry));
    }
    part
}

/// What an entry points to in the log. It is `None` if the entry has no offset, or a negative one.
fn log_link(file: &File, layout: &Layout, entry: &[u8]) -> Option<LogLink> {
    let offset = layout.offset(file, entry).filter(|offset| *offset >= 0)?;
    let is_time_index = file.info.kind == FileKind::TimeIndex;
    let timestamp = if is_time_index { layout.value(entry, "timestamp").map(js_safe) } else { None };
    Some(LogLink { offset, position: layout.value(entry, "position"), timestamp })
}

/// The page that holds `position`, with a field for each line if the bytes are text.
fn lines_part(file: &File, position: usize) -> FilePart {
    let mut part = FilePart::page(file, 0, position);
    let bytes = part.bytes.clone();
    let text = std::str::from_utf8(&bytes)
        .ok()
        .filter(|text| text.chars().all(|c| !c.is_control() || c.is_whitespace()));

    // A checkpoint file has a line with its version, a line with its number of entries, and then the entries. The field
    // of an entry is named after the entry's columns.
    let checkpoint_columns = match file.info.name.as_str() {
        "leader-epoch-checkpoint" => Some("leader_epoch start_offset"),
        name if name.ends_with("-offset-checkpoint") => Some("topic partition offset"),
        _ => None,
    };
    let is_first_page = part.start == 0;

    let mut start = 0;
    for (index, line) in text.unwrap_or_default().split_inclusive('\n').enumerate() {
        let name = match checkpoint_columns {
            None => "line",
            Some(_) if is_first_page && index == 0 => "version",
            Some(_) if is_first_page && index == 1 => "entry_count",
            Some(columns) => columns,
        };
        part.push(name.to_owned(), line.trim_end().to_owned(), start, line.len(), /* depth */ 0);
        start += line.len();
    }
    part
}
