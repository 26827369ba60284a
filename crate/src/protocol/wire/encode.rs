//! Encodes a message by walking its schema table: it writes the regular fields that the version has, in order, and then
//! the tagged fields that differ from their defaults.

use bytes::Bytes;

use super::decode::{ITEM, check_version};
use super::header::{RequestHeader, ResponseHeader, request_header_version, response_header_version};
use super::reader::STRING_BYTES_MAX;
use super::schema::{Field, Kind, Message, Preset, Schema, Struct, Type, UnknownTag, Value};
use super::writer::{Writer, length_u32};
use super::{WireError, WireErrorKind};
use crate::protocol::disk::Slice;

/// Encodes a request frame with its 4-byte size prefix. The header determines the API key and version. Large record
/// batches are returned as separate slices, without copying.
pub fn encode_request<M: Message>(header: &RequestHeader, body: &M) -> Result<Vec<Slice>, WireError> {
    request_frame(header, M::SCHEMA, body)
}

/// A response frame with its 4-byte size.
pub fn encode_response<M: Message>(version: i16, correlation_id: i32, body: &M) -> Result<Vec<Slice>, WireError> {
    response_frame(version, correlation_id, M::SCHEMA, body)
}

/// Encodes a message without a header or size prefix, as it is stored in records.
pub fn encode<M: Message>(message: &M, version: i16) -> Result<Bytes, WireError> {
    let mut writer = Writer::new(version, M::SCHEMA.is_flexible(version));
    encode_into(&mut writer, message)?;
    writer.into_bytes()
}

// The frame encoders below are not generic, so that they are compiled once rather than per message type.

fn request_frame(header: &RequestHeader, schema: &Schema, body: &dyn Struct) -> Result<Vec<Slice>, WireError> {
    let key = header.request_api_key;
    let version = header.request_api_version;
    if schema.kind != Kind::Request(key) {
        return Err(WireError::new(0, WireErrorKind::UnknownMessage { key }));
    }
    check_version(schema, version)?;
    let header_version = request_header_version(schema.is_flexible(version));
    frame(
        Part { message: header, schema: RequestHeader::SCHEMA, version: header_version },
        Part { message: body, schema, version },
    )
}

fn response_frame(
    version: i16,
    correlation_id: i32,
    schema: &Schema,
    body: &dyn Struct,
) -> Result<Vec<Slice>, WireError> {
    check_version(schema, version)?;
    let header = ResponseHeader { correlation_id, ..Default::default() };
    let header_version = response_header_version(schema.kind.key(), schema.is_flexible(version));
    frame(
        Part { message: &header, schema: ResponseHeader::SCHEMA, version: header_version },
        Part { message: body, schema, version },
    )
}

/// The header or the body of a frame, with the version in which it is to be written.
struct Part<'a> {
    message: &'a dyn Struct,
    schema: &'a Schema,
    version: i16,
}

/// Encodes a size prefix, a header and a body.
fn frame(header: Part<'_>, body: Part<'_>) -> Result<Vec<Slice>, WireError> {
    let mut writer = Writer::new(header.version, header.schema.is_flexible(header.version));
    writer.open_frame();
    for Part { message, schema, version } in [header, body] {
        writer.version = version;
        writer.flexible = schema.is_flexible(version);
        write_struct(&mut writer, message)?;
    }
    writer.close_frame()
}

/// Appends a message to a writer that may already contain a prefix.
pub(super) fn encode_into<M: Message>(writer: &mut Writer, message: &M) -> Result<(), WireError> {
    check_version(M::SCHEMA, writer.version)?;
    write_struct(writer, message)
}

fn write_struct(writer: &mut Writer, source: &dyn Struct) -> Result<(), WireError> {
    let table = source.table();
    let mut tagged_count = 0;
    for (index, field) in table.fields.iter().enumerate() {
        let Some(value) = source.value(index) else { continue };
        if !field.is_in(writer.version) {
            // Leaving out a field loses nothing if it is ignorable or has its default.
            if !field.ignorable && !is_default(field.preset, &value) {
                let kind = WireErrorKind::NotInVersion { version: writer.version };
                return Err(WireError::new(0, kind).in_field(field.name));
            }
        } else if field.tag.is_none() {
            write_value(writer, field, &field.ty, &value).map_err(|error| error.in_field(field.name))?;
        } else if !is_default(field.preset, &value) {
            tagged_count += 1;
        }
    }

    let unknown = source.unknown_tags().as_slice();
    if writer.flexible {
        write_tags(writer, source, tagged_count, unknown)
    } else if unknown.is_empty() {
        Ok(())
    } else {
        let kind = WireErrorKind::NotInVersion { version: writer.version };
        Err(WireError::new(0, kind).in_field("unknown_tags"))
    }
}

/// Writes the tagged section by ascending tag: the `tagged_count` known fields that differ from their defaults, merged
/// with the `unknown` ones. For the known tags 1 and 4 and the unknown tags 2 and 7, the order is 1, 2, 4, 7.
fn write_tags(
    writer: &mut Writer,
    source: &dyn Struct,
    tagged_count: u32,
    mut unknown: &[UnknownTag],
) -> Result<(), WireError> {
    writer.unsigned_varint(tagged_count + length_u32(unknown.len() as u64)?);

    let mut last_tag: Option<u32> = None;
    for _ in 0..tagged_count {
        let Some(TaggedField { field, tag, value }) = next_tagged_field(writer.version, source, last_tag) else {
            break;
        };
        unknown = write_unknown(writer, unknown, Some(tag), &mut last_tag)?;

        let start = writer.open_tag();
        write_value(writer, field, &field.ty, &value).map_err(|error| error.in_field(field.name))?;
        writer.close_tag(start, tag)?;
        last_tag = Some(tag);
    }

    write_unknown(writer, unknown, None, &mut last_tag)?;
    Ok(())
}

/// A tagged field of the schema that has to be written.
struct TaggedField<'a> {
    field: &'static Field,
    tag: u32,
    value: Value<'a>,
}

/// The field to write that has the lowest tag above `last_tag`. It takes a search, because a table lists its tagged
/// fields in any order.
fn next_tagged_field(version: i16, source: &dyn Struct, last_tag: Option<u32>) -> Option<TaggedField<'_>> {
    let mut lowest: Option<TaggedField<'_>> = None;
    for (index, field) in source.table().fields.iter().enumerate() {
        let Some(tag) = field.tag else { continue };
        let is_passed = last_tag.is_some_and(|last_tag| tag <= last_tag);
        if is_passed || !field.is_in(version) {
            continue;
        }

        let Some(value) = source.value(index) else { continue };
        if !is_default(field.preset, &value) && lowest.as_ref().is_none_or(|lowest| tag < lowest.tag) {
            lowest = Some(TaggedField { field, tag, value });
        }
    }
    lowest
}

/// Writes the unknown tagged fields that precede the known field with `next_known_tag`, or with `None` all of them, and
/// returns the rest. It is an error if an unknown tag is out of order, or equals a known one.
fn write_unknown<'a>(
    writer: &mut Writer,
    mut unknown: &'a [UnknownTag],
    next_known_tag: Option<u32>,
    last_tag: &mut Option<u32>,
) -> Result<&'a [UnknownTag], WireError> {
    while let Some((first, rest)) = unknown.split_first() {
        if next_known_tag.is_some_and(|known_tag| first.tag > known_tag) {
            break;
        }
        if next_known_tag == Some(first.tag) || last_tag.is_some_and(|last_tag| first.tag <= last_tag) {
            return Err(WireError::new(0, WireErrorKind::TagOrder { tag: first.tag }));
        }

        let start = writer.open_tag();
        writer.put(&first.bytes);
        writer.close_tag(start, first.tag)?;
        *last_tag = Some(first.tag);
        unknown = rest;
    }
    Ok(unknown)
}

fn write_value(writer: &mut Writer, field: &Field, ty: &Type, value: &Value<'_>) -> Result<(), WireError> {
    match (value, ty) {
        (Value::Null, _) => return write_null(writer, field, ty),
        (Value::Int(number), Type::Bool | Type::Int8) => writer.put(&(*number as i8).to_be_bytes()),
        (Value::Int(number), Type::Int16 | Type::Uint16) => writer.put(&(*number as i16).to_be_bytes()),
        (Value::Int(number), Type::Int32 | Type::Uint32) => writer.put(&(*number as i32).to_be_bytes()),
        (Value::Int(number), _) => writer.put(&number.to_be_bytes()),
        (Value::Float64(number), _) => writer.put(&number.to_be_bytes()),
        (Value::Uuid(id), _) => writer.put(&id.0),
        (Value::String(text), _) => {
            if text.len() > STRING_BYTES_MAX {
                return Err(WireError::new(0, WireErrorKind::StringTooLong { length: text.len() }));
            }
            write_length(writer, field, ty, text.len() as u64)?;
            writer.put(text.as_bytes());
        }
        (Value::Bytes(bytes), _) => {
            write_length(writer, field, ty, bytes.len() as u64)?;
            writer.put(bytes);
        }
        (Value::Records(slice), _) => {
            write_length(writer, field, ty, slice.size_in_bytes())?;
            writer.put_records(slice);
        }
        (Value::Array(items), Type::Array(item)) => {
            write_length(writer, field, ty, items.count() as u64)?;
            for index in 0..items.count() {
                if let Some(value) = items.item(index) {
                    write_value(writer, &ITEM, item, &value)?;
                }
            }
        }
        (Value::Array(_), _) => {}
        (Value::Struct(source), _) => {
            // A nullable struct starts with a byte that says that it is present.
            if field.may_be_null(writer.version) {
                writer.put(&[1]);
            }
            write_struct(writer, *source)?;
        }
    }
    Ok(())
}

fn write_length(writer: &mut Writer, field: &Field, ty: &Type, length: u64) -> Result<(), WireError> {
    let length = length_u32(length)?;
    if writer.flexible && !field.old_encoding {
        // A compact length is stored plus one, because 0 means null.
        writer.unsigned_varint(length + 1);
    } else if matches!(ty, Type::String) {
        // At most 32767, which the caller has checked.
        writer.put(&(length as i16).to_be_bytes());
    } else {
        writer.put(&length.to_be_bytes());
    }
    Ok(())
}

fn write_null(writer: &mut Writer, field: &Field, ty: &Type) -> Result<(), WireError> {
    if !field.may_be_null(writer.version) {
        return Err(WireError::new(0, WireErrorKind::Null));
    }
    match ty {
        // A null struct is marked by the byte −1. In a tagged field the marker is 0, which the next arm writes.
        Type::Struct(_) if !field.is_tagged() => writer.put(&(-1i8).to_be_bytes()),
        _ if writer.flexible && !field.old_encoding => writer.unsigned_varint(0),
        Type::String => writer.put(&(-1i16).to_be_bytes()),
        _ => writer.put(&(-1i32).to_be_bytes()),
    }
    Ok(())
}

/// Whether a field holds its default.
pub(super) fn is_default(preset: Preset, value: &Value<'_>) -> bool {
    match (preset, value) {
        (Preset::Null, Value::Null) => true,
        (Preset::Null, _) | (_, Value::Null) => false,
        (Preset::Int(default), Value::Int(number)) => default == *number,
        (_, Value::Int(number)) => *number == 0,
        (_, Value::Float64(number)) => *number == 0.0,
        (_, Value::Uuid(id)) => id.is_zero(),
        (_, Value::String(text)) => text.is_empty(),
        (_, Value::Bytes(bytes)) => bytes.is_empty(),
        (_, Value::Records(slice)) => slice.size_in_bytes() == 0,
        (_, Value::Array(items)) => items.count() == 0,
        (_, Value::Struct(source)) => {
            let mut fields = source.table().fields.iter().enumerate();
            source.unknown_tags().as_slice().is_empty()
                && fields.all(|(index, field)| {
                    source
                        .value(index)
                        .is_none_or(|value| is_default(field.preset, &value))
                })
        }
    }
}
