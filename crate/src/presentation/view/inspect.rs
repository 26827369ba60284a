//! Maps the bytes of a frame or a segment to named fields, down to the fields of each record.
//!
//! The result is a flat list of [`Field`]s, whose `depth` gives their nesting. The wire decoder supplies the fields of
//! a request or a response as a [`Tree`]. A tree does not look inside record batches, so this file decodes those.
//!
//! Each `add_` function appends to that list. Its `start` is the position of its subject in the whole frame or file.

use bytes::Bytes;

use crate::presentation::history::diagram::{FrameKind, FrameRow};
use crate::presentation::history::run::Run;
use crate::protocol::record::{Batch, Batches, CompressionType, RECORD_BATCH_OVERHEAD, read_varint, read_varlong};
use crate::protocol::wire::tree::{Label, Leaf, Node, Tree};
use crate::protocol::wire::{self, ApiKey};

/// A field and its byte range. In a list, a parent comes before its children.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct Field {
    pub name: String,
    pub value: String,
    pub start: usize,
    pub end: usize,
    pub depth: u8,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InspectedFrame {
    pub bytes: Bytes,
    pub fields: Vec<Field>,
}

/// Positions in a [`Tree`] exclude the size prefix.
const SIZE_PREFIX_BYTES: usize = 4;

/// The header of a batch, field by field: name, offset, length.
pub(crate) const BATCH_HEADER: [(&str, usize, usize); 13] = [
    ("base_offset", 0, 8),
    ("batch_length", 8, 4),
    ("partition_leader_epoch", 12, 4),
    ("magic", 16, 1),
    ("crc", 17, 4),
    ("attributes", 21, 2),
    ("last_offset_delta", 23, 4),
    ("base_timestamp", 27, 8),
    ("max_timestamp", 35, 8),
    ("producer_id", 43, 8),
    ("producer_epoch", 51, 2),
    ("base_sequence", 53, 4),
    ("record_count", 57, 4),
];

/// The fields of a record in wire order. The last four are repeated for each header.
pub(crate) const RECORD_FIELDS: [&str; 13] = [
    "length",
    "attributes",
    "timestamp_delta",
    "offset_delta",
    "key_length",
    "key",
    "value_length",
    "value",
    "headers_count",
    "header_key_length",
    "header_key",
    "header_value_length",
    "header_value",
];

// The indexes in `RECORD_FIELDS`. The field after each length prefix has the data.
const LENGTH: usize = 0;
const ATTRIBUTES: usize = 1;
const TIMESTAMP_DELTA: usize = 2;
const OFFSET_DELTA: usize = 3;
const KEY_LENGTH: usize = 4;
const VALUE_LENGTH: usize = 6;
const HEADERS_COUNT: usize = 8;
const HEADER_KEY_LENGTH: usize = 9;
const HEADER_VALUE_LENGTH: usize = 11;

/// Decodes a frame. `bytes` include its size prefix.
pub(crate) fn tree(bytes: &Bytes, row: &FrameRow) -> Tree {
    let body = bytes.slice(SIZE_PREFIX_BYTES.min(bytes.len())..);
    match row.kind {
        FrameKind::Response => wire::tree::response(&body, ApiKey(row.api_key), row.api_version).0,
        _ => wire::tree::request(&body).0,
    }
}

/// The typed value of one of a frame's fields. `None` for the size prefix, and inside a batch.
pub(super) fn leaf<'a>(tree: &'a Tree, field: &Field) -> Option<&'a Leaf> {
    let start = field.start.checked_sub(SIZE_PREFIX_BYTES)?;
    let end = field.end - SIZE_PREFIX_BYTES;
    let is_same_field =
        |node: &&Node| node.depth == field.depth && node.start as usize == start && node.end as usize == end;
    Some(&tree.nodes.iter().find(is_same_field)?.value)
}

/// The bytes of the frame that has this id in the sequence view, with their fields.
pub(crate) fn inspect_frame_by_id(run: &Run, id: usize) -> Option<InspectedFrame> {
    let row = run.diagram().frame(id)?;
    Some(frame(run.frame_bytes(row)?, row))
}

pub(super) fn frame(bytes: Bytes, row: &FrameRow) -> InspectedFrame {
    let tree = tree(&bytes, row);
    let mut fields = vec![Field {
        name: "size".to_owned(),
        value: bytes.len().saturating_sub(SIZE_PREFIX_BYTES).to_string(),
        start: 0,
        end: SIZE_PREFIX_BYTES.min(bytes.len()),
        depth: 0,
    }];
    add_tree(&mut fields, &bytes, &tree, SIZE_PREFIX_BYTES);
    InspectedFrame { bytes, fields }
}

/// The fields of a frame without its size prefix, as far as `tree` was read, and of the batches in it.
pub fn frame_fields(frame: &Bytes, tree: &Tree) -> Vec<Field> {
    let mut fields = Vec::new();
    add_tree(&mut fields, frame, tree, 0);
    fields
}

/// Adds a tree's fields, which begin `from` bytes after the first of `bytes`.
fn add_tree(fields: &mut Vec<Field>, bytes: &Bytes, tree: &Tree, from: usize) {
    for node in &tree.nodes {
        let start = from + node.start as usize;
        let end = from + node.end as usize;
        fields.push(Field { name: name(node.label), value: value(node), start, end, depth: node.depth });
        // The batches are the last `length` bytes of their field, after its length prefix.
        if let Leaf::Records { length } = node.value {
            add_batches(fields, bytes, end.saturating_sub(length as usize), end, node.depth + 1);
        }
    }
}

fn name(label: Label) -> String {
    match label {
        Label::Header => "header".to_owned(),
        Label::Body => "body".to_owned(),
        Label::Field(name) => name.to_owned(),
        Label::Item(index) => format!("[{index}]"),
        Label::TaggedFields => "tagged_fields".to_owned(),
        Label::UnknownTag(tag) => format!("tag {tag}"),
    }
}

fn value(node: &Node) -> String {
    match &node.value {
        Leaf::Struct => String::new(),
        Leaf::Array(count) => format!("[{count}]"),
        Leaf::Null => "null".to_owned(),
        Leaf::Bool(value) => value.to_string(),
        Leaf::Int(value) => value.to_string(),
        // Only quota messages have floats. The bit pattern is exact.
        Leaf::Float64(value) => format!("0x{:016x}", value.to_bits()),
        Leaf::Uuid(value) => value.to_string(),
        Leaf::Text(value) => format!("\"{value}\""),
        Leaf::Bytes { length } | Leaf::Records { length } => format!("{length} B"),
    }
}

/// Adds the batches in a byte range, up to the first incomplete or invalid one.
fn add_batches(fields: &mut Vec<Field>, bytes: &Bytes, start: usize, end: usize, depth: u8) {
    let mut batch_start = start;
    for batch in Batches::new(bytes.slice(start.min(end)..end.min(bytes.len()))) {
        let Ok(batch) = batch else { return };
        add_batch(fields, &batch, batch_start, depth, i32::MAX);
        batch_start += batch.size_in_bytes() as usize;
    }
}

/// Adds the fields of a batch's header, as far as `bytes` go.
pub(super) fn add_batch_header(fields: &mut Vec<Field>, bytes: &[u8], batch_start: usize, depth: u8) {
    for (name, offset, length) in BATCH_HEADER {
        let Some(number) = bytes.get(offset..offset + length).map(signed) else { return };
        // The CRC is the only unsigned field.
        let number = if name == "crc" { i64::from(number as u32) } else { number };
        let start = batch_start + offset;
        fields.push(Field { name: name.to_owned(), value: number.to_string(), start, end: start + length, depth });
    }
}

/// Adds a batch, its header, and at most `records_max` of its records.
pub(super) fn add_batch(
    fields: &mut Vec<Field>,
    batch: &Batch<impl AsRef<[u8]>>,
    start: usize,
    depth: u8,
    records_max: i32,
) {
    let bytes = batch.bytes().as_ref();
    let end = start + bytes.len();
    let crc = if batch.is_crc_valid() { "CRC ok" } else { "CRC wrong" };
    fields.push(Field { name: "batch".to_owned(), value: format!("{} B, {crc}", bytes.len()), start, end, depth });
    add_batch_header(fields, bytes, start, depth + 1);

    // Compressed records have no byte ranges of their own.
    if batch.compression_type() != CompressionType::None {
        let compressed_size = batch.compressed_records().len();
        fields.push(Field {
            name: "records".to_owned(),
            value: format!("{}, {compressed_size} B", batch.compression_type().name()),
            start: end - compressed_size,
            end,
            depth: depth + 1,
        });
        return;
    }

    let mut rest = bytes.get(RECORD_BATCH_OVERHEAD..).unwrap_or_default();
    for index in 0..batch.record_count().min(records_max) {
        let record_start = end - rest.len();
        if add_record(fields, &mut rest, record_start, index, depth + 1).is_none() {
            return;
        }
    }
}

/// A big-endian integer of up to 8 bytes.
pub(super) fn signed(bytes: &[u8]) -> i64 {
    // A negative number starts from all ones, which extends its sign to 64 bits.
    let is_negative = bytes.first().is_some_and(|first| first & 0x80 != 0);
    let sign_bits: i64 = if is_negative { -1 } else { 0 };
    bytes
        .iter()
        .fold(sign_bits, |value, byte| value << 8 | i64::from(*byte))
}

/// Adds the first record of `rest`, and removes it from `rest`. Returns `None` if that record is invalid.
fn add_record(fields: &mut Vec<Field>, rest: &mut &[u8], start: usize, index: i32, depth: u8) -> Option<()> {
    let (record, after) = split_record(rest)?;
    *rest = after;

    let name = format!("record [{index}]");
    let size = record.len();
    fields.push(Field { name, value: format!("{size} B"), start, end: start + size, depth });

    let mut field_start = start;
    visit_fields(record, &mut |field, bytes, number| {
        let name = RECORD_FIELDS[field].to_owned();
        let value = number.map_or_else(|| text(bytes), |number| number.to_string());
        let end = field_start + bytes.len();
        fields.push(Field { name, value, start: field_start, end, depth: depth + 1 });
        field_start = end;
    })
}

/// The first record with its length prefix, and the bytes after it.
pub(super) fn split_record(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let mut after_prefix = bytes;
    let length = usize::try_from(read_varint(&mut after_prefix)?).ok()?;
    let prefix_size = bytes.len() - after_prefix.len();
    bytes.split_at_checked(prefix_size.checked_add(length)?)
}

/// Receives a field's index in [`RECORD_FIELDS`], its bytes, and its value if it is a number.
type FieldVisitor<'f> = &'f mut dyn FnMut(usize, &[u8], Option<i64>);

/// Visits the fields of a record in order. `None` if it stops at an invalid one.
pub(super) fn visit_fields(record: &[u8], visit: FieldVisitor<'_>) -> Option<()> {
    let mut reader = RecordReader { rest: record, visit };
    reader.number(LENGTH, read_varint)?;
    reader.number(ATTRIBUTES, |rest| rest.split_off_first().copied())?;
    reader.number(TIMESTAMP_DELTA, read_varlong)?;
    reader.number(OFFSET_DELTA, read_varint)?;
    reader.data(KEY_LENGTH)?;
    reader.data(VALUE_LENGTH)?;

    for _ in 0..reader.number(HEADERS_COUNT, read_varint)? {
        reader.data(HEADER_KEY_LENGTH)?;
        reader.data(HEADER_VALUE_LENGTH)?;
    }
    Some(())
}

struct RecordReader<'a, 'f> {
    rest: &'a [u8],
    visit: FieldVisitor<'f>,
}

impl RecordReader<'_, '_> {
    fn number<N: Copy + Into<i64>>(&mut self, field: usize, read: fn(&mut &[u8]) -> Option<N>) -> Option<N> {
        let before = self.rest;
        let number = read(&mut self.rest)?;
        (self.visit)(field, &before[..before.len() - self.rest.len()], Some(number.into()));
        Some(number)
    }

    /// Reads a length prefix as `field` and, unless it is −1 (null), the data as `field + 1`.
    fn data(&mut self, field: usize) -> Option<()> {
        let Ok(size) = usize::try_from(self.number(field, read_varint)?) else { return Some(()) };
        let (data, rest) = self.rest.split_at_checked(size)?;
        self.rest = rest;
        (self.visit)(field + 1, data, None);
        Some(())
    }
}

/// Data in quotes if it is printable UTF-8, and otherwise in hex.
fn text(data: &[u8]) -> String {
    match std::str::from_utf8(data) {
        Ok(text) if !text.chars().any(char::is_control) => format!("\"{text}\""),
        _ => data.iter().map(|byte| format!("{byte:02x}")).collect(),
    }
}
