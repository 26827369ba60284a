//! Decodes a message by walking its schema table: for each field that the version has, it reads a value from the frame
//! into the struct's [`Slot`] for that field.

use bytes::Bytes;

use super::reader::Reader;
use super::schema::{Field, Kind, Message, Schema, Slot, Struct, Type, UnknownTag};
use super::{WireError, WireErrorKind};
use crate::protocol::disk;

/// The most array elements and tagged fields in one request. An element of one byte can decode to a hundred, so
/// `socket.request.max.bytes` alone does not bound the memory.
pub(crate) const REQUEST_ELEMENTS_MAX: usize = 500_000;

/// Reads a message body of `version` that starts at `at`. Bytes after it are ignored, as Kafka ignores them.
pub fn decode<M: Message>(frame: &Bytes, at: usize, version: i16) -> Result<M, WireError> {
    decode_prefix(frame, at, version).map(|(message, _)| message)
}

/// Like [`decode`], but also returns the position at which the message ends.
pub fn decode_prefix<M: Message>(frame: &Bytes, at: usize, version: i16) -> Result<(M, usize), WireError> {
    let mut message = M::default();
    let end = read_message(frame, at, version, M::SCHEMA, &mut message)?;
    Ok((message, end))
}

/// Reads a message into `target`, and returns the position at which it ends. It is not generic, so that it is compiled
/// once rather than per message type.
fn read_message(
    frame: &Bytes,
    at: usize,
    version: i16,
    schema: &Schema,
    target: &mut dyn Struct,
) -> Result<usize, WireError> {
    check_version(schema, version)?;
    let mut reader = Reader::new(frame, at, version, schema.is_flexible(version));
    if matches!(schema.kind, Kind::Request(_) | Kind::Header) {
        reader.elements_left = REQUEST_ELEMENTS_MAX;
    }
    read_struct(&mut reader, target)?;
    Ok(reader.position)
}

pub(super) fn check_version(schema: &Schema, version: i16) -> Result<(), WireError> {
    let min = schema.first_version;
    let max = schema.last_version;
    if (min..=max).contains(&version) {
        return Ok(());
    }
    Err(WireError::new(0, WireErrorKind::UnsupportedVersion { key: schema.kind.key(), version, min, max }))
}

fn read_struct(reader: &mut Reader<'_>, target: &mut dyn Struct) -> Result<(), WireError> {
    let table = target.table();
    for (index, field) in table.fields.iter().enumerate() {
        if field.tag.is_none() && field.is_in(reader.version) {
            read_field(reader, field, target, index)?;
        }
    }
    if reader.flexible { read_tags(reader, target) } else { Ok(()) }
}

fn read_field(
    reader: &mut Reader<'_>,
    field: &'static Field,
    target: &mut dyn Struct,
    index: usize,
) -> Result<(), WireError> {
    match target.slot(index) {
        Some(slot) => read_value(reader, field, &field.ty, slot).map_err(|error| error.in_field(field.name)),
        None => Ok(()),
    }
}

fn read_value(reader: &mut Reader<'_>, field: &'static Field, ty: &Type, slot: Slot<'_>) -> Result<(), WireError> {
    match slot {
        Slot::Bool(target_value) => *target_value = reader.array::<1>()? != [0],
        Slot::Int8(target_value) => *target_value = i8::from_be_bytes(reader.array()?),
        Slot::Int16(target_value) => *target_value = i16::from_be_bytes(reader.array()?),
        Slot::Uint16(target_value) => *target_value = u16::from_be_bytes(reader.array()?),
        Slot::Int32(target_value) => *target_value = i32::from_be_bytes(reader.array()?),
        Slot::Uint32(target_value) => *target_value = u32::from_be_bytes(reader.array()?),
        Slot::Int64(target_value) => *target_value = i64::from_be_bytes(reader.array()?),
        Slot::Float64(target_value) => *target_value = f64::from_be_bytes(reader.array()?),
        Slot::Uuid(target_value) => target_value.0 = reader.array()?,
        Slot::Struct(target_value) => read_struct(reader, target_value)?,
        Slot::Option(target_value) => {
            // A nullable struct has a presence byte. Other types encode null in their length.
            if matches!(ty, Type::Struct(_)) {
                if reader.presence(field)? {
                    read_value(reader, field, ty, target_value.set_present())?;
                } else {
                    target_value.set_null();
                }
            } else {
                match reader.length_or_count(field, ty)? {
                    Some(length) => read_sized(reader, ty, target_value.set_present(), length)?,
                    None => target_value.set_null(),
                }
            }
        }
        sized => {
            // A non-`Option` field is never nullable, so the length is never `None`.
            let length = reader.length_or_count(field, ty)?.unwrap_or_default();
            read_sized(reader, ty, sized, length)?;
        }
    }
    Ok(())
}

/// Reads a string, bytes, records or an array, whose length or count has already been read.
fn read_sized(reader: &mut Reader<'_>, ty: &Type, slot: Slot<'_>, length: usize) -> Result<(), WireError> {
    match (slot, ty) {
        (Slot::String(target_value), _) => *target_value = reader.text(length)?,
        (Slot::Bytes(target_value), _) => *target_value = reader.bytes(length)?,
        (Slot::Records(target_value), _) => *target_value = disk::Slice::Bytes(reader.bytes(length)?),
        (Slot::Array(items), Type::Array(item)) => {
            reader.take_elements(length)?;
            items.clear_for(length, reader.left());
            for _ in 0..length {
                if let Some(slot) = items.push() {
                    read_value(reader, &ITEM, item, slot)?;
                }
            }
        }
        _ => {}
    }
    Ok(())
}

/// A placeholder [`Field`] for the elements of an array, which have no definition of their own. It only says that a
/// value has no attributes and is never null, as in all of Kafka's schemas. Its name and type are not used.
pub(super) static ITEM: Field = Field::new("", Type::Bool, /* is_option */ false, super::schema::Preset::Zero);

fn read_tags(reader: &mut Reader<'_>, target: &mut dyn Struct) -> Result<(), WireError> {
    let table = target.table();
    // A mask of the known tags seen; no Kafka schema has a tag above 63.
    let mut seen = 0u64;
    // Kafka's count is a Java int: a "negative" one means no tagged fields.
    let count = reader.unsigned_varint()? as i32;

    for _ in 0..count {
        let at = reader.position;
        let (tag, size) = reader.tag()?;
        let mut fields = table.fields.iter().enumerate();
        let known = fields.find(|(_, field)| field.tag == Some(tag) && field.is_in(reader.version));
        match known {
            Some((index, field)) => {
                let bit = 1u64.checked_shl(tag).unwrap_or_default();
                if seen & bit != 0 {
                    return reader.fail(at, WireErrorKind::TagRepeated { tag });
                }
                seen |= bit;

                let end = reader.enter_tag(size)?;
                read_field(reader, field, target, index)?;
                reader.leave_tag(tag, end)?;
            }
            None => {
                reader.take_elements(1)?;
                let bytes = reader.bytes(size)?;
                target.unknown_tags_mut().push(UnknownTag { tag, bytes });
            }
        }
    }
    Ok(())
}
