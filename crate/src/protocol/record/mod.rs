//! Record batches, magic 2: the bytes that producers send, brokers store and consumers fetch.
//!
//! Defines the layout of a batch and its records. In: bytes from a frame or a file, or records to send. Out: a checked
//! view ([`Batch`]), an iterator ([`Records`]), or the bytes of a new batch ([`BatchBuilder`]). The codecs are in
//! `codecs`; this module selects the codec, level and size limit. A batch is never converted to another representation:
//! it is appended, replicated and fetched as its original bytes, with the base offset and leader epoch patched in
//! place.

mod batch;
mod batches;
mod builder;
mod compression;
mod control;
mod legacy;
pub(crate) mod payload;
mod records;
mod varint;

pub use batch::*;
pub use batches::{BatchError, Batches, MIN_RECORD_OVERHEAD, without_last_batches};
pub use builder::{BatchBuilder, HeaderRef, ProducerIdentity, one_record_size_upper_bound, record_size};
pub use compression::{Codec, Compression, CompressionRatio, CompressionType, Refused, decompressed_bytes_max};
pub use control::{ControlRecordType, EndTransactionMarker, end_transaction_marker_batch};
pub(crate) use legacy::is_legacy_message;
pub use records::{Headers, Record, RecordError, Records};
pub use varint::{put_uvarint, put_varlong, read_uvarint, read_varint, read_varlong, size_of_varint, size_of_varlong};

/// The producer id of a batch without idempotence.
pub const NO_PRODUCER_ID: i64 = -1;
/// The producer epoch of a batch without idempotence.
pub const NO_PRODUCER_EPOCH: i16 = -1;
/// The sequence of a batch without idempotence.
pub const NO_SEQUENCE: i32 = -1;
/// An absent timestamp.
pub const NO_TIMESTAMP: i64 = -1;
/// The leader epoch of a batch that no leader has appended yet.
pub const NO_PARTITION_LEADER_EPOCH: i32 = -1;
/// The size of a transaction marker: a batch header of 61 bytes and a control record of 17.
pub(crate) const MARKER_BYTES: u32 = 78;
