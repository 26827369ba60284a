//! Messages behind a 16-bit prefix: coordinator records and the consumer protocol. The prefix is the message's version,
//! or the record type in the key of a coordinator record.

use bytes::Bytes;

use super::decode::{check_version, decode};
use super::encode::encode_into;
use super::reader::Reader;
use super::writer::Writer;
use super::{Message, WireError};

const PREFIX_BYTES: usize = 2;

/// The version or record type in front of a message.
pub fn read_prefix(bytes: &Bytes) -> Result<i16, WireError> {
    Reader::new(bytes, 0, 0, /* flexible */ false)
        .array()
        .map(i16::from_be_bytes)
}

/// Decodes a message behind its version. A version newer than the schema is read as the newest known one: these
/// formats only ever append fields.
pub fn decode_versioned<M: Message>(bytes: &Bytes) -> Result<M, WireError> {
    decode(bytes, PREFIX_BYTES, read_prefix(bytes)?.min(M::SCHEMA.last_version))
}

/// Encodes a message behind its version.
pub fn encode_versioned<M: Message>(message: &M, version: i16) -> Result<Bytes, WireError> {
    encode_prefixed(version, message, version)
}

/// Decodes the key of a coordinator record whose type is known from [`read_prefix`].
pub fn decode_key<M: Message>(bytes: &Bytes) -> Result<M, WireError> {
    read_prefix(bytes)?;
    decode(bytes, PREFIX_BYTES, 0)
}

/// Encodes the key of a coordinator record.
pub fn encode_key<M: Message>(key: &M, record_type: i16) -> Result<Bytes, WireError> {
    encode_prefixed(record_type, key, 0)
}

fn encode_prefixed<M: Message>(prefix: i16, message: &M, version: i16) -> Result<Bytes, WireError> {
    check_version(M::SCHEMA, version)?;
    let mut writer = Writer::new(version, M::SCHEMA.is_flexible(version));
    writer.put(&prefix.to_be_bytes());
    encode_into(&mut writer, message)?;
    writer.into_bytes()
}
