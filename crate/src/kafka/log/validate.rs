//! Validates the records of a client's batch, and recompresses them if the topic requires another codec
//! (`LogValidator`).

use bytes::Bytes;

use super::append_error::{AppendError, InvalidRecord};
use super::partition_log::Log;
use crate::protocol::record::{
    Batch, BatchBuilder, Codec, Compression, CompressionRatio, CompressionType, NO_TIMESTAMP, ProducerIdentity, Record,
    RecordError, Refused, TimestampType, decompressed_bytes_max,
};

/// Validation stops at this many invalid records. A compressed batch can hold millions, and each gets a message.
const INVALID_RECORDS_MAX: usize = 100_000;

/// The result of a successful validation.
pub(super) struct Validated {
    pub max_timestamp: i64,
    /// The recompressed batch, to append instead of the original.
    pub recompressed: Option<Batch<Bytes>>,
}

/// Why one record is invalid.
struct RecordProblem {
    message: String,
    is_timestamp_error: bool,
}

impl Log {
    /// Validates each record. Rebuilds the batch only if its codec differs from the topic's `compression.type`.
    pub(super) fn validate(&self, batch: &Batch<Bytes>, now_ms: i64) -> Result<Validated, AppendError> {
        let source_codec = match batch.compression_type() {
            CompressionType::Packed(codec) => Some(codec),
            CompressionType::None | CompressionType::Unknown(_) => None,
        };
        // A topic without a codec of its own keeps the producer's.
        let producer_compression = source_codec.map_or(Compression::NONE, Compression::of);
        let target = self.config.compression.unwrap_or(producer_compression);
        let keeps_codec = source_codec == target.codec || batch.is_control_batch();

        let limit = decompressed_bytes_max(self.config.max_message_bytes);
        let decompressed = batch
            .decompressed_records(limit)
            .map_err(|error| self.malformed(error))?;

        // Only a batch that changes its codec is rebuilt.
        let mut builder = (!keeps_codec).then(|| BatchBuilder::new().compressed(target, CompressionRatio::ONE));
        let mut max_timestamp = NO_TIMESTAMP;
        let mut has_wrong_offsets = false;
        let mut invalid = Vec::new();
        let mut has_timestamp_error = false;

        for (batch_index, record) in (0..).zip(batch.records_in(&decompressed)) {
            let record = record.map_err(|error| self.malformed(error))?;
            if let Some(RecordProblem { message, is_timestamp_error }) = self.check_record(batch, &record, now_ms) {
                has_timestamp_error |= is_timestamp_error;
                invalid.push(InvalidRecord { batch_index, message });
                if invalid.len() == INVALID_RECORDS_MAX {
                    break;
                }
                continue;
            }

            max_timestamp = max_timestamp.max(record.timestamp);
            has_wrong_offsets |= record.offset != i64::from(batch_index);
            if let Some(builder) = &mut builder {
                builder.append(record.timestamp, record.key, record.value, record.headers());
            }
        }

        if !invalid.is_empty() {
            return Err(AppendError::InvalidRecords { records: invalid, timestamp: has_timestamp_error });
        }

        // Record offsets that do not count up from 0 are handled as in Kafka:
        // - In an uncompressed batch, they are not checked.
        // - In a batch that changes its codec, they are replaced.
        // - In a compressed batch that keeps its codec, they are an error. Kafka skips the keys and values when it
        //   reads such a batch, and so cannot rebuild it.
        if keeps_codec && source_codec.is_some() && has_wrong_offsets {
            return Err(AppendError::InnerOffsets { topic_partition: self.name().to_owned() });
        }
        let recompressed = builder
            .map(|builder| self.build_recompressed(batch, builder))
            .transpose()?;
        Ok(Validated { max_timestamp, recompressed })
    }

    fn build_recompressed(&self, batch: &Batch<Bytes>, builder: BatchBuilder) -> Result<Batch<Bytes>, AppendError> {
        let producer = ProducerIdentity {
            producer_id: batch.producer_id(),
            producer_epoch: batch.producer_epoch(),
            base_sequence: batch.base_sequence(),
        };
        let bytes = builder.transactional(batch.is_transactional()).build(producer);
        let size = bytes.len() as u64;
        let max = self.config.max_message_bytes;
        let topic_partition = || self.name().to_owned();
        if size > max {
            return Err(AppendError::RebuiltTooLarge { topic_partition: topic_partition(), size, max });
        }
        Batch::new(bytes).map_err(|_| AppendError::RebuiltTooLarge { topic_partition: topic_partition(), size, max })
    }

    /// The error for records that cannot be decompressed or parsed. `RecordError::Packed` is a failure to decompress.
    fn malformed(&self, error: RecordError) -> AppendError {
        let topic_partition = self.name().to_owned();
        match error {
            RecordError::Packed { refused: Refused::TooLarge, .. } => {
                let max = decompressed_bytes_max(self.config.max_message_bytes) as u64;
                AppendError::UnpackedTooLarge { topic_partition, max }
            }
            // Java throws an EOFException for a truncated gzip stream, which Kafka reports as INVALID_RECORD.
            RecordError::Packed { codec: Codec::Gzip, refused: Refused::Truncated } => {
                AppendError::MalformedRecords { topic_partition, error }
            }
            RecordError::Packed { .. } | RecordError::UnknownCodec { .. } => {
                AppendError::Undecodable { topic_partition, error }
            }
            error => AppendError::MalformedRecords { topic_partition, error },
        }
    }

    /// Returns what is wrong with the record, or `None` if it is valid.
    fn check_record(&self, batch: &Batch<Bytes>, record: &Record<'_>, now_ms: i64) -> Option<RecordProblem> {
        if self.config.compact && record.key.is_none() {
            let text = "Compacted topic cannot accept message without key in topic partition";
            return Some(RecordProblem { message: format!("{text} {}", self.name()), is_timestamp_error: false });
        }
        let message = self.check_timestamp(batch, record, now_ms)?;
        Some(RecordProblem { message, is_timestamp_error: true })
    }

    /// The error message for a record whose timestamp is invalid. Like Kafka, a CreateTime topic accepts a batch that
    /// is marked LogAppendTime if its records have timestamps.
    fn check_timestamp(&self, batch: &Batch<Bytes>, record: &Record<'_>, now_ms: i64) -> Option<String> {
        let timestamp = record.timestamp;
        let before = self.config.message_timestamp_before_max_ms;
        let after = self.config.message_timestamp_after_max_ms;
        if self.config.message_timestamp_type == TimestampType::CreateTime && timestamp != NO_TIMESTAMP {
            let age_ms = now_ms.wrapping_sub(timestamp);
            let is_too_old = age_ms > before;
            let is_too_far_ahead = age_ms.wrapping_neg() > after;
            (is_too_old || is_too_far_ahead).then(|| {
                format!(
                    "Timestamp {timestamp} of message with offset {} is out of range. The timestamp should be within \
                     [{}, {}]",
                    record.offset,
                    now_ms.wrapping_sub(before),
                    now_ms.wrapping_add(after)
                )
            })
        } else if batch.timestamp_type() == TimestampType::LogAppendTime {
            Some(format!(
                "Invalid timestamp type in message DefaultRecord(offset={}, timestamp={timestamp}, key={} bytes, \
                 value={} bytes). Producer should not set timestamp type to LogAppendTime.",
                record.offset,
                record.key.map_or(0, <[u8]>::len),
                record.value.map_or(0, <[u8]>::len)
            ))
        } else {
            None
        }
    }
}
