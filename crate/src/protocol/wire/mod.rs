//! Kafka's wire format: frames, headers and messages. Each message is declared once in a schema notation ([`schema`]),
//! which provides its struct, decoder, encoder and a field tree with byte ranges.
//!
//! Decoding takes a frame without its 4-byte size prefix and yields a message struct or a [`tree::Tree`]. Encoding
//! yields [`crate::protocol::disk::Slice`]s, including the size prefix. Both fail with a [`WireError`]. Large record batches are
//! not copied, and every length is checked against the available bytes before it is used.
//!
//! To add an API: declare its messages in `messages/`, list them in `messages/mod.rs`, mark it as served in `api.rs`.

pub mod api;
mod decode;
mod encode;
mod error;
mod error_texts;
pub mod errors;
pub mod frame;
mod header;
pub mod json;
pub mod messages;
pub mod prefixed;
mod reader;
mod record;
mod request;
pub mod schema;
pub mod tree;
mod uuid;
mod writer;

pub use api::ApiKey;
pub(crate) use decode::REQUEST_ELEMENTS_MAX;
pub use decode::{decode, decode_prefix};
pub use encode::{encode, encode_request, encode_response};
pub use error::{WireError, WireErrorKind};
pub use errors::ErrorCode;
pub use header::{RequestHeader, ResponseHeader, decode_request_header, decode_response_header};
pub use record::{decode_record, encode_record, record_type};
pub use request::{RequestFrame, without_size};
pub use schema::{Message, Records};
pub use uuid::{NotAUuid, Uuid};

use bytes::Bytes;

/// Decodes a response into its correlation id and body. Trailing bytes are ignored.
pub fn decode_response<M: Message>(frame: &Bytes, version: i16) -> Result<(i32, M), WireError> {
    let (header, at) = decode_response_header(frame, ApiKey(M::SCHEMA.kind.key()), version)?;
    Ok((header.correlation_id, decode(frame, at, version)?))
}
