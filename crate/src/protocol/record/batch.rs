//! A checked view of one batch's bytes. The constructor checks the length, so no field accessor can fail. The layout is
//! that of Kafka's `DefaultRecordBatch`.

use std::borrow::Cow;

use super::batches::BatchError;
use super::builder::put_record;
use super::compression::{Compression, CompressionType, decompress};
use super::records::{Record, RecordError, Records};

/// The size of the base offset and batch length fields, which `batchLength` does not count (Kafka's `LOG_OVERHEAD`).
pub const LOG_OVERHEAD: usize = 12;
/// The size of a batch's header (Kafka's `RECORD_BATCH_OVERHEAD`).
pub const RECORD_BATCH_OVERHEAD: usize = 61;
/// The only format that Kafka 4 appends.
pub const MAGIC_VALUE_V2: i8 = 2;

// The position of each field in the header.
const BASE_OFFSET_OFFSET: usize = 0;
const LENGTH_OFFSET: usize = 8;
const PARTITION_LEADER_EPOCH_OFFSET: usize = 12;
const MAGIC_OFFSET: usize = 16;
const CRC_OFFSET: usize = 17;
const ATTRIBUTES_OFFSET: usize = 21;
const LAST_OFFSET_DELTA_OFFSET: usize = 23;
const BASE_TIMESTAMP_OFFSET: usize = 27;
const MAX_TIMESTAMP_OFFSET: usize = 35;
const PRODUCER_ID_OFFSET: usize = 43;
const PRODUCER_EPOCH_OFFSET: usize = 51;
const BASE_SEQUENCE_OFFSET: usize = 53;
const RECORDS_COUNT_OFFSET: usize = 57;

const COMPRESSION_CODEC_MASK: i16 = 0x07;
const TIMESTAMP_TYPE_MASK: i16 = 0x08;
const TRANSACTIONAL_FLAG_MASK: i16 = 0x10;
const CONTROL_FLAG_MASK: i16 = 0x20;
const DELETE_HORIZON_FLAG_MASK: i16 = 0x40;

/// What a batch's timestamps mean (`message.timestamp.type`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimestampType {
    CreateTime,
    LogAppendTime,
}

/// A batch of magic 2: exactly its bytes, from base offset to the end of its last record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Batch<T>(T);

impl<T: AsRef<[u8]>> Batch<T> {
    /// Checks that `bytes` are exactly one batch of magic 2. Does not check the CRC or the records.
    pub fn new(bytes: T) -> Result<Batch<T>, BatchError> {
        let given = bytes.as_ref();
        if given.len() < RECORD_BATCH_OVERHEAD {
            return Err(BatchError::TooShort { size: given.len() as u64 });
        }

        let batch = Batch(bytes);
        if batch.magic() != MAGIC_VALUE_V2 {
            return Err(BatchError::Magic { magic: batch.magic() });
        }

        let announced = i64::from(batch.batch_length()) + LOG_OVERHEAD as i64;
        if announced != batch.bytes().as_ref().len() as i64 {
            return Err(BatchError::Length { announced, given: batch.bytes().as_ref().len() as u64 });
        }
        Ok(batch)
    }

    pub fn bytes(&self) -> &T {
        &self.0
    }

    pub fn into_bytes(self) -> T {
        self.0
    }

    pub fn size_in_bytes(&self) -> u64 {
        self.0.as_ref().len() as u64
    }

    pub fn base_offset(&self) -> i64 {
        i64::from_be_bytes(self.field(BASE_OFFSET_OFFSET))
    }

    /// The batch's size minus [`LOG_OVERHEAD`].
    pub fn batch_length(&self) -> i32 {
        i32::from_be_bytes(self.field(LENGTH_OFFSET))
    }

    pub fn partition_leader_epoch(&self) -> i32 {
        i32::from_be_bytes(self.field(PARTITION_LEADER_EPOCH_OFFSET))
    }

    pub fn magic(&self) -> i8 {
        i8::from_be_bytes(self.field(MAGIC_OFFSET))
    }

    /// The stored CRC-32C, over everything from the attributes to the end.
    pub fn crc(&self) -> u32 {
        u32::from_be_bytes(self.field(CRC_OFFSET))
    }

    pub fn attributes(&self) -> i16 {
        i16::from_be_bytes(self.field(ATTRIBUTES_OFFSET))
    }

    pub fn compression_type(&self) -> CompressionType {
        CompressionType::of_bits((self.attributes() & COMPRESSION_CODEC_MASK) as u8)
    }

    pub fn timestamp_type(&self) -> TimestampType {
        if self.has(TIMESTAMP_TYPE_MASK) { TimestampType::LogAppendTime } else { TimestampType::CreateTime }
    }

    pub fn is_transactional(&self) -> bool {
        self.has(TRANSACTIONAL_FLAG_MASK)
    }

    pub fn is_control_batch(&self) -> bool {
        self.has(CONTROL_FLAG_MASK)
    }

    /// The time after which this batch's tombstones may be removed, if the cleaner has set it (KIP-534).
    pub fn delete_horizon_ms(&self) -> Option<i64> {
        self.has(DELETE_HORIZON_FLAG_MASK).then(|| self.base_timestamp())
    }

    pub fn last_offset_delta(&self) -> i32 {
        i32::from_be_bytes(self.field(LAST_OFFSET_DELTA_OFFSET))
    }

    /// Wraps rather than overflows: the fields may come from a hostile peer.
    pub fn last_offset(&self) -> i64 {
        self.base_offset().wrapping_add(i64::from(self.last_offset_delta()))
    }

    pub fn next_offset(&self) -> i64 {
        self.last_offset().wrapping_add(1)
    }

    /// The timestamp of the first record, from which the records' deltas count.
    pub fn base_timestamp(&self) -> i64 {
        i64::from_be_bytes(self.field(BASE_TIMESTAMP_OFFSET))
    }

    pub fn max_timestamp(&self) -> i64 {
        i64::from_be_bytes(self.field(MAX_TIMESTAMP_OFFSET))
    }

    pub fn producer_id(&self) -> i64 {
        i64::from_be_bytes(self.field(PRODUCER_ID_OFFSET))
    }

    pub fn has_producer_id(&self) -> bool {
        self.producer_id() > super::NO_PRODUCER_ID
    }

    pub fn producer_epoch(&self) -> i16 {
        i16::from_be_bytes(self.field(PRODUCER_EPOCH_OFFSET))
    }

    pub fn base_sequence(&self) -> i32 {
        i32::from_be_bytes(self.field(BASE_SEQUENCE_OFFSET))
    }

    /// The sequence number of the last record, or −1 if the batch has none. Wraps from 2147483647 to 0.
    pub fn last_sequence(&self) -> i32 {
        match self.base_sequence() {
            super::NO_SEQUENCE => super::NO_SEQUENCE,
            base => add_to_sequence(base, self.last_offset_delta()),
        }
    }

    pub fn record_count(&self) -> i32 {
        i32::from_be_bytes(self.field(RECORDS_COUNT_OFFSET))
    }

    /// Whether the stored CRC matches the contents.
    pub fn is_crc_valid(&self) -> bool {
        self.crc() == self.compute_crc()
    }

    pub(crate) fn compute_crc(&self) -> u32 {
        crc32c::crc32c(self.0.as_ref().get(ATTRIBUTES_OFFSET..).unwrap_or_default())
    }

    /// Iterates over the records of an uncompressed batch. Control and metadata batches are never compressed.
    pub fn records(&self) -> Result<Records<'_>, RecordError> {
        match self.compression_type() {
            CompressionType::None => Ok(self.records_in(self.compressed_records())),
            compression => Err(RecordError::Compressed { compression }),
        }
    }

    /// The decompressed bytes of the records. Fails if compressed records expand beyond `limit`; see
    /// [`decompressed_bytes_max`].
    ///
    /// [`decompressed_bytes_max`]: super::decompressed_bytes_max
    pub fn decompressed_records(&self, limit: usize) -> Result<Cow<'_, [u8]>, RecordError> {
        decompress(self.compression_type(), self.compressed_records(), limit)
    }

    /// Iterates over the records in the result of [`Batch::decompressed_records`].
    pub fn records_in<'a>(&self, decompressed: &'a [u8]) -> Records<'a> {
        Records::new(
            decompressed,
            self.record_count(),
            self.base_offset(),
            self.base_timestamp(),
            (self.timestamp_type() == TimestampType::LogAppendTime).then(|| self.max_timestamp()),
        )
    }

    /// The bytes after the header, compressed or not.
    pub fn compressed_records(&self) -> &[u8] {
        self.0.as_ref().get(RECORD_BATCH_OVERHEAD..).unwrap_or_default()
    }

    /// The header that a leader writes for this batch, with the assigned base offset and leader epoch. The CRC is
    /// recomputed only if the timestamp type or largest timestamp changes. The records are not copied.
    pub fn stored_header(
        &self,
        base_offset: i64,
        leader_epoch: i32,
        timestamp_type: TimestampType,
        max_timestamp: i64,
    ) -> [u8; RECORD_BATCH_OVERHEAD] {
        let mut header = [0; RECORD_BATCH_OVERHEAD];
        header.copy_from_slice(&self.0.as_ref()[..RECORD_BATCH_OVERHEAD]);
        put(&mut header, BASE_OFFSET_OFFSET, base_offset.to_be_bytes());
        put(&mut header, PARTITION_LEADER_EPOCH_OFFSET, leader_epoch.to_be_bytes());

        if self.timestamp_type() != timestamp_type || self.max_timestamp() != max_timestamp {
            let bit = if timestamp_type == TimestampType::LogAppendTime { TIMESTAMP_TYPE_MASK } else { 0 };
            put(&mut header, ATTRIBUTES_OFFSET, ((self.attributes() & !TIMESTAMP_TYPE_MASK) | bit).to_be_bytes());
            put(&mut header, MAX_TIMESTAMP_OFFSET, max_timestamp.to_be_bytes());
            let crc = crc32c::crc32c_append(crc32c::crc32c(&header[ATTRIBUTES_OFFSET..]), self.compressed_records());
            put(&mut header, CRC_OFFSET, crc.to_be_bytes());
        }
        header
    }

    /// Appends to `out` this batch with only some of its records, as compaction writes it. Offsets, sequence numbers
    /// and the codec stay the same. A delete horizon takes the place of the base timestamp (KIP-534).
    pub(crate) fn write_retained(&self, records: &[Record<'_>], delete_horizon_ms: Option<i64>, out: &mut Vec<u8>) {
        let compression = match self.compression_type() {
            CompressionType::Packed(codec) if !records.is_empty() => Compression::of(codec),
            _ => Compression::NONE,
        };
        let timestamps = records.iter().map(|record| record.timestamp);
        let base_timestamp = delete_horizon_ms
            .or(timestamps.clone().next())
            .unwrap_or(super::NO_TIMESTAMP);

        let mut body = Vec::with_capacity(self.compressed_records().len());
        for record in records {
            let offset_delta = record.offset.wrapping_sub(self.base_offset()) as i32;
            let timestamp_delta = record.timestamp.wrapping_sub(base_timestamp);
            put_record(&mut body, offset_delta, timestamp_delta, record.key, record.value, record.headers());
        }

        let start = out.len();
        out.extend_from_slice(&self.0.as_ref()[..RECORD_BATCH_OVERHEAD]);
        out.extend_from_slice(&compression.compress(&body));
        let batch = &mut out[start..];

        let mut attributes = self.attributes() & !(COMPRESSION_CODEC_MASK | DELETE_HORIZON_FLAG_MASK);
        attributes |= compression.bits();
        if delete_horizon_ms.is_some() {
            attributes |= DELETE_HORIZON_FLAG_MASK;
        }

        let length = (batch.len() - LOG_OVERHEAD) as i32;
        put(batch, LENGTH_OFFSET, length.to_be_bytes());
        put(batch, ATTRIBUTES_OFFSET, attributes.to_be_bytes());
        put(batch, BASE_TIMESTAMP_OFFSET, base_timestamp.to_be_bytes());
        put(batch, MAX_TIMESTAMP_OFFSET, timestamps.max().unwrap_or(self.max_timestamp()).to_be_bytes());
        put(batch, RECORDS_COUNT_OFFSET, (records.len() as i32).to_be_bytes());
        put_crc(batch);
    }

    fn has(&self, mask: i16) -> bool {
        self.attributes() & mask != 0
    }

    /// The bytes of a header field. They are in bounds, because every field ends before [`RECORD_BATCH_OVERHEAD`].
    fn field<const N: usize>(&self, at: usize) -> [u8; N] {
        let mut field = [0; N];
        field.copy_from_slice(&self.0.as_ref()[at..at + N]);
        field
    }
}

impl<T: AsRef<[u8]> + AsMut<[u8]>> Batch<T> {
    /// The CRC does not cover this field, so it stays valid.
    pub fn set_base_offset(&mut self, offset: i64) {
        put(self.0.as_mut(), BASE_OFFSET_OFFSET, offset.to_be_bytes());
    }

    /// The CRC does not cover this field, so it stays valid.
    pub fn set_partition_leader_epoch(&mut self, epoch: i32) {
        put(self.0.as_mut(), PARTITION_LEADER_EPOCH_OFFSET, epoch.to_be_bytes());
    }

    /// Sets the producer id, epoch and base sequence, and recomputes the CRC.
    pub fn set_producer(&mut self, producer: super::ProducerIdentity) {
        let bytes = self.0.as_mut();
        put(bytes, PRODUCER_ID_OFFSET, producer.producer_id.to_be_bytes());
        put(bytes, PRODUCER_EPOCH_OFFSET, producer.producer_epoch.to_be_bytes());
        put(bytes, BASE_SEQUENCE_OFFSET, producer.base_sequence.to_be_bytes());
        put_crc(bytes);
    }
}

/// The fields that a builder fills in when it closes a batch.
pub(super) struct Header {
    pub base_offset: i64,
    pub partition_leader_epoch: i32,
    pub compression: Compression,
    pub transactional: bool,
    pub control: bool,
    pub last_offset_delta: i32,
    pub base_timestamp: i64,
    pub max_timestamp: i64,
    pub producer: super::ProducerIdentity,
    pub record_count: i32,
}

impl Header {
    /// Writes the header over the first [`RECORD_BATCH_OVERHEAD`] bytes of `batch`, whose records must be complete.
    pub(super) fn write(&self, batch: &mut [u8]) {
        let mut attributes = self.compression.bits();
        if self.transactional {
            attributes |= TRANSACTIONAL_FLAG_MASK;
        }
        if self.control {
            attributes |= CONTROL_FLAG_MASK;
        }

        let length = (batch.len() - LOG_OVERHEAD) as i32;
        put(batch, BASE_OFFSET_OFFSET, self.base_offset.to_be_bytes());
        put(batch, LENGTH_OFFSET, length.to_be_bytes());
        put(batch, PARTITION_LEADER_EPOCH_OFFSET, self.partition_leader_epoch.to_be_bytes());
        put(batch, MAGIC_OFFSET, MAGIC_VALUE_V2.to_be_bytes());
        put(batch, ATTRIBUTES_OFFSET, attributes.to_be_bytes());
        put(batch, LAST_OFFSET_DELTA_OFFSET, self.last_offset_delta.to_be_bytes());
        put(batch, BASE_TIMESTAMP_OFFSET, self.base_timestamp.to_be_bytes());
        put(batch, MAX_TIMESTAMP_OFFSET, self.max_timestamp.to_be_bytes());
        put(batch, PRODUCER_ID_OFFSET, self.producer.producer_id.to_be_bytes());
        put(batch, PRODUCER_EPOCH_OFFSET, self.producer.producer_epoch.to_be_bytes());
        put(batch, BASE_SEQUENCE_OFFSET, self.producer.base_sequence.to_be_bytes());
        put(batch, RECORDS_COUNT_OFFSET, self.record_count.to_be_bytes());
        put_crc(batch);
    }
}

/// The sequence that comes `increment` after `sequence` (DefaultRecordBatch.incrementSequence).
pub fn add_to_sequence(sequence: i32, increment: i32) -> i32 {
    let sum = i64::from(sequence) + i64::from(increment);
    if sum > i64::from(i32::MAX) { (sum - i64::from(i32::MAX) - 1) as i32 } else { sum as i32 }
}

fn put_crc(batch: &mut [u8]) {
    let crc = crc32c::crc32c(&batch[ATTRIBUTES_OFFSET..]);
    put(batch, CRC_OFFSET, crc.to_be_bytes());
}

fn put<const N: usize>(bytes: &mut [u8], at: usize, field: [u8; N]) {
    bytes[at..at + N].copy_from_slice(&field);
}
