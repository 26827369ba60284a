//! Breaks a record batch down into named byte ranges: its header's fields, its records, and the fields of each record.
//!
//! Each `add_` function appends to a flat list of [`Field`]s. Its `start` is the byte position of the batch or record
//! in the enclosing frame or file, and `depth` is its level of nesting in the list.

use bytes::Bytes;

use super::Field;
use super::record::{split_record, visit_fields};
use crate::protocol::record::{Batch, Batches, CompressionType, RECORD_BATCH_OVERHEAD};

/// The header of a batch, as the name, byte position and length of each field.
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

/// Adds the batches in a byte range, up to the first incomplete or invalid one.
pub(super) fn add_batches(fields: &mut Vec<Field>, bytes: &Bytes, start: usize, end: usize, depth: u8) {
    let mut batch_start = start;
    for batch in Batches::new(bytes.slice(start.min(end)..end.min(bytes.len()))) {
        let Ok(batch) = batch else { return };
        add_batch(fields, &batch, batch_start, depth, i32::MAX);
        batch_start += batch.size_in_bytes() as usize;
    }
}

/// Adds the fields of a batch's header, as far as `bytes` go.
pub(crate) fn add_batch_header(fields: &mut Vec<Field>, bytes: &[u8], batch_start: usize, depth: u8) {
    for (name, offset, length) in BATCH_HEADER {
        let Some(number) = bytes.get(offset..offset + length).map(read_signed_be) else { return };
        // The CRC is the only unsigned field.
        let number = if name == "crc" { i64::from(number as u32) } else { number };
        let start = batch_start + offset;
        fields.push(Field { name: name.to_owned(), value: number.to_string(), start, end: start + length, depth });
    }
}

/// Adds a batch, its header, and at most `records_max` of its records.
pub(crate) fn add_batch(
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

/// Adds the first record of `rest`, and removes it from `rest`. Returns `None` if that record is invalid.
fn add_record(fields: &mut Vec<Field>, rest: &mut &[u8], start: usize, index: i32, depth: u8) -> Option<()> {
    let (record, after) = split_record(rest)?;
    *rest = after;

    let name = format!("record [{index}]");
    let size = record.len();
    fields.push(Field { name, value: format!("{size} B"), start, end: start + size, depth });

    let mut field_start = start;
    visit_fields(record, &mut |field, bytes, number| {
        let name = field.name().to_owned();
        let value = number.map_or_else(|| quoted_or_hex(bytes), |number| number.to_string());
        let end = field_start + bytes.len();
        fields.push(Field { name, value, start: field_start, end, depth: depth + 1 });
        field_start = end;
    })
}

/// Data in quotes if it is printable UTF-8, and otherwise in hex.
fn quoted_or_hex(data: &[u8]) -> String {
    match std::str::from_utf8(data) {
        Ok(text) if !text.chars().any(char::is_control) => format!("\"{text}\""),
        _ => data.iter().map(|byte| format!("{byte:02x}")).collect(),
    }
}

/// Reads a signed big-endian integer of up to 8 bytes.
pub(crate) fn read_signed_be(bytes: &[u8]) -> i64 {
    // A negative number starts from all ones, which extends its sign to 64 bits.
    let is_negative = bytes.first().is_some_and(|first| first & 0x80 != 0);
    let sign_bits: i64 = if is_negative { -1 } else { 0 };
    bytes
        .iter()
        .fold(sign_bits, |value, byte| value << 8 | i64::from(*byte))
}
