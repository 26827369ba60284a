//! Encodes a raw Produce request: builds a valid batch, then overwrites the specified fields.

use std::ops::Range;

use bytes::Bytes;

use crate::protocol::disk::Slice;
use crate::protocol::node::{RawField, RawProduce, raw_records};
use crate::protocol::record::{BatchBuilder, ProducerIdentity, RECORD_BATCH_OVERHEAD, record_size};
use crate::protocol::wire::messages::produce::{PartitionProduceData, ProduceRequest, TopicProduceData};
use crate::protocol::wire::{ApiKey, RequestHeader, Uuid, encode_request};
use crc32c::crc32c;

/// The second-to-last version with topic names, which Kafka's clients used before topic ids.
const DEFAULT_VERSION: i16 = 11;
/// The first version that identifies topics by id.
const FIRST_BY_ID: i16 = 13;
/// The range of versions whose body can be encoded.
const FIRST_VERSION: i16 = 3;
const LAST_VERSION: i16 = 13;

/// How long the broker may wait for replication.
const TIMEOUT_MS: i32 = 3000;

/// An id that matches no topic. The raw client does not look up topic ids.
const NO_TOPIC_ID: Uuid = Uuid([0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 7]);

/// The API version's position in a frame, after the size and the API key.
const API_VERSION: Range<usize> = 6..8;

/// The position of each batch header field that can be overwritten.
const HEADER: [(RawField, Range<usize>); 10] = [
    (RawField::BaseOffset, 0..8),
    (RawField::LeaderEpoch, 12..16),
    (RawField::Magic, 16..17),
    (RawField::Attributes, 21..23),
    (RawField::LastOffsetDelta, 23..27),
    (RawField::MaxTimestamp, 35..43),
    (RawField::Pid, 43..51),
    (RawField::Epoch, 51..53),
    (RawField::Sequence, 53..57),
    (RawField::RecordsCount, 57..61),
];
/// The position of the batch's length field, which counts the bytes after it.
const LENGTH: Range<usize> = 8..12;
/// The position of the batch's checksum, which covers the bytes after it.
const CRC: Range<usize> = 17..21;

pub(super) fn version(produce: &RawProduce) -> i16 {
    produce
        .get(RawField::Version)
        .and_then(|version| i16::try_from(version).ok())
        .unwrap_or(DEFAULT_VERSION)
}

pub(super) fn acks(produce: &RawProduce) -> i16 {
    produce
        .get(RawField::Acks)
        .and_then(|acks| i16::try_from(acks).ok())
        .unwrap_or(-1)
}

/// Encodes the request as a size-prefixed frame.
pub(super) fn frame(produce: &RawProduce, client_id: &str, correlation_id: i32, wall_ms: i64) -> Bytes {
    let version = version(produce);
    // For an unsupported version, encode the nearest supported one and patch the header below. Brokers reject the
    // request without reading the body.
    let body_version = version.clamp(FIRST_VERSION, LAST_VERSION);
    let header = RequestHeader::new(ApiKey::PRODUCE.0, body_version, correlation_id, client_id.to_owned());

    let index = produce
        .get(RawField::Partition)
        .and_then(|index| i32::try_from(index).ok());
    let records = records(produce, wall_ms).map(Slice::Bytes);
    let data =
        PartitionProduceData { index: index.unwrap_or(produce.partition.partition), records, ..Default::default() };

    let mut topic = TopicProduceData { partition_data: vec![data], ..Default::default() };
    if body_version >= FIRST_BY_ID {
        topic.topic_id = NO_TOPIC_ID;
    } else {
        topic.name = produce.partition.topic.clone();
    }

    let body =
        ProduceRequest { acks: acks(produce), timeout_ms: TIMEOUT_MS, topic_data: vec![topic], ..Default::default() };
    // Encoding cannot fail: the field table limits each value's range.
    let chunks = encode_request(&header, &body).unwrap_or_default();
    let mut frame: Vec<u8> = Vec::new();
    for chunk in chunks.iter().filter_map(|chunk| chunk.to_bytes().ok()) {
        frame.extend_from_slice(&chunk);
    }
    put(&mut frame, API_VERSION, version.into());
    frame.into()
}

/// The partition's `records` field: one batch, unless `RawField::Records` asks for a malformed variant.
fn records(produce: &RawProduce, wall_ms: i64) -> Option<Bytes> {
    let mut batch = batch(produce, wall_ms);
    match produce.get(RawField::Records).unwrap_or(raw_records::BATCH) {
        raw_records::NULL => return None,
        raw_records::NONE => batch.clear(),
        raw_records::TWICE => batch.extend_from_within(..),
        raw_records::CUT => {
            batch.pop();
        }
        raw_records::RUBBISH_BEHIND => batch.extend_from_slice(b"xyz"),
        _ => {}
    }
    Some(batch.into())
}

/// Builds the record batch, and overwrites the header fields that `produce` specifies.
fn batch(produce: &RawProduce, wall_ms: i64) -> Vec<u8> {
    let get = |field| produce.get(field);
    let ahead = get(RawField::AheadMs).unwrap_or(0);
    let timestamp = get(RawField::Timestamp).unwrap_or_else(|| wall_ms.saturating_add(ahead));
    let has_null_key = get(RawField::Key) == Some(1);
    let key = if has_null_key { None } else { Some(&b"k"[..]) };
    let size = get(RawField::Size)
        .and_then(|size| usize::try_from(size).ok())
        .unwrap_or(0);

    let mut builder = BatchBuilder::new();
    for n in 0..get(RawField::Count).unwrap_or(1) {
        let mut value = format!("raw{n}").into_bytes();
        if n == 0 {
            pad_value(&mut value, key, size);
        }
        builder.append(timestamp, key, Some(&value), std::iter::empty());
    }

    let mut batch = builder.build(ProducerIdentity::NONE).to_vec();
    let has_producer_id = get(RawField::Pid).is_some();
    for (field, position) in HEADER {
        // If a producer id is given, the epoch and the sequence default to 0.
        let defaults_to_zero = has_producer_id && matches!(field, RawField::Epoch | RawField::Sequence);
        let default = defaults_to_zero.then_some(0);
        if let Some(value) = get(field).or(default) {
            put(&mut batch, position, value);
        }
    }

    if let Some(more) = get(RawField::LengthPlus) {
        let length = batch.len() as i64 - LENGTH.end as i64;
        put(&mut batch, LENGTH, length.wrapping_add(more));
    }

    let crc = crc32c(batch.get(CRC.end..).unwrap_or_default());
    let flipped_bits = get(RawField::Crc).unwrap_or(0);
    put(&mut batch, CRC, i64::from(crc) ^ flipped_bits);
    batch
}

/// Pads the value of a batch's only record so that the batch is `size` bytes long. A larger batch is left unchanged.
fn pad_value(value: &mut Vec<u8>, key: Option<&[u8]>, size: usize) {
    let size_with = |value: &[u8]| RECORD_BATCH_OVERHEAD + record_size(0, 0, key, Some(value), std::iter::empty());
    value.resize(value.len() + size.saturating_sub(size_with(value)), b'x');

    // Padding can lengthen the varint length prefixes of the value and the record, so trim any excess. Only the
    // padding is trimmed, never the original value.
    while size_with(value) > size && size > RECORD_BATCH_OVERHEAD && value.last() == Some(&b'x') {
        value.pop();
    }
}

/// Fills `position` with the low bytes of `value`, big-endian. Does nothing if the position is out of bounds.
fn put(bytes: &mut [u8], position: Range<usize>, value: i64) {
    let value = value.to_be_bytes();
    let width = position.len();
    if let (Some(into), Some(from)) = (bytes.get_mut(position), value.get(8 - width..)) {
        into.copy_from_slice(from);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::node::TopicPartition;
    use crate::protocol::record::Batch;

    fn raw(fields: &[(RawField, i64)]) -> RawProduce {
        let partition = TopicPartition { topic: "t".to_owned(), partition: 0 };
        RawProduce { partition, fields: fields.to_vec() }
    }

    #[test]
    fn unspecified_fields_have_producer_defaults() {
        let batch = Batch::new(batch(&raw(&[(RawField::Count, 3)]), 5)).unwrap();
        assert!(batch.is_crc_valid());
        assert_eq!((batch.record_count(), batch.last_offset_delta(), batch.max_timestamp()), (3, 2, 5));
        assert_eq!((batch.producer_id(), batch.producer_epoch(), batch.base_sequence()), (-1, -1, -1));
        assert_eq!(batch.records().unwrap().count(), 3);
    }

    #[test]
    fn fields_are_overwritten_before_the_crc_is_computed() {
        let fields = [(RawField::Pid, 7), (RawField::Sequence, 5), (RawField::Attributes, 32)];
        let good = Batch::new(batch(&raw(&fields), 0)).unwrap();
        assert!(good.is_crc_valid() && good.is_control_batch());
        assert_eq!((good.producer_id(), good.producer_epoch(), good.base_sequence()), (7, 0, 5));
        let wrong = Batch::new(batch(&raw(&[(RawField::Crc, 1)]), 0)).unwrap();
        assert!(!wrong.is_crc_valid());
    }

    #[test]
    fn batch_is_padded_to_the_exact_size() {
        for size in [73, 100, 127, 128, 200, 1_000, 16_500, 1_048_588, 1_048_589] {
            assert_eq!(batch(&raw(&[(RawField::Size, size)]), 0).len() as i64, size);
        }
    }

    #[test]
    fn unsupported_version_is_written_to_the_header() {
        for version in [0, 2, 11, 14] {
            let frame = frame(&raw(&[(RawField::Version, version)]), "raw", 1, 0);
            assert_eq!(frame[4..8], [0, 0, 0, version as u8], "{version}");
        }
    }
}
