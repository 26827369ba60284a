//! Walks over the encoded fields of one record (message format v2), and gives a visitor the bytes of each.
//!
//! The ordinary decoder in `protocol::record` returns only values. This one is for showing where each field lies and
//! how large it is, including the varint length prefixes.

use crate::protocol::record::{read_varint, read_varlong};

/// The fields of a record in wire order. The last four are repeated for each header.
#[derive(Clone, Copy)]
pub(crate) enum RecordField {
    Length,
    Attributes,
    TimestampDelta,
    OffsetDelta,
    KeyLength,
    Key,
    ValueLength,
    Value,
    HeadersCount,
    HeaderKeyLength,
    HeaderKey,
    HeaderValueLength,
    HeaderValue,
}

/// The name of each [`RecordField`], in the same order.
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

impl RecordField {
    pub(super) fn name(self) -> &'static str {
        RECORD_FIELDS[self as usize]
    }
}

/// The first record with its length prefix, and the bytes after it.
pub(crate) fn split_record(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let mut after_prefix = bytes;
    let length = usize::try_from(read_varint(&mut after_prefix)?).ok()?;
    let prefix_size = bytes.len() - after_prefix.len();
    bytes.split_at_checked(prefix_size.checked_add(length)?)
}

/// Receives a field, its bytes, and its value if it is a number.
type FieldVisitor<'f> = &'f mut dyn FnMut(RecordField, &[u8], Option<i64>);

/// Visits the fields of a record in order. Returns `None` if it stops at an invalid one.
pub(crate) fn visit_fields(record: &[u8], visit: FieldVisitor<'_>) -> Option<()> {
    let mut reader = RecordReader { rest: record, visit };
    reader.read_number(RecordField::Length, read_varint)?;
    reader.read_number(RecordField::Attributes, |rest| rest.split_off_first().copied())?;
    reader.read_number(RecordField::TimestampDelta, read_varlong)?;
    reader.read_number(RecordField::OffsetDelta, read_varint)?;
    reader.read_bytes(RecordField::KeyLength, RecordField::Key)?;
    reader.read_bytes(RecordField::ValueLength, RecordField::Value)?;

    let header_count = reader.read_number(RecordField::HeadersCount, read_varint)?;
    for _ in 0..header_count {
        reader.read_bytes(RecordField::HeaderKeyLength, RecordField::HeaderKey)?;
        reader.read_bytes(RecordField::HeaderValueLength, RecordField::HeaderValue)?;
    }
    Some(())
}

struct RecordReader<'a, 'f> {
    rest: &'a [u8],
    visit: FieldVisitor<'f>,
}

impl RecordReader<'_, '_> {
    fn read_number<N: Copy + Into<i64>>(&mut self, field: RecordField, read: fn(&mut &[u8]) -> Option<N>) -> Option<N> {
        let before = self.rest;
        let number = read(&mut self.rest)?;
        let encoded = &before[..before.len() - self.rest.len()];
        (self.visit)(field, encoded, Some(number.into()));
        Some(number)
    }

    /// Reads a length prefix and the bytes after it. A length of −1 means null, and `data_field` is then not visited.
    fn read_bytes(&mut self, length_field: RecordField, data_field: RecordField) -> Option<()> {
        let length = self.read_number(length_field, read_varint)?;
        let Ok(length) = usize::try_from(length) else { return Some(()) };

        let (data, rest) = self.rest.split_at_checked(length)?;
        self.rest = rest;
        (self.visit)(data_field, data, None);
        Some(())
    }
}
