//! The reasons for which a leader rejects a batch, with the error code and the message that Kafka has for each. The
//! messages are copied from Kafka, including its typing errors.

use crate::protocol::disk::DiskError;
use crate::protocol::record::RecordError;
use crate::protocol::wire::ErrorCode;

/// A record that failed validation, as reported in Produce responses from version 8.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidRecord {
    /// The record's index in the batch.
    pub batch_index: i32,
    pub message: String,
}

/// Why a batch was not appended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AppendError {
    /// A producer must send base offset 0.
    BaseOffset {
        topic_partition: String,
        base_offset: i64,
    },
    /// Larger than `max.message.bytes`.
    RecordTooLarge {
        topic_partition: String,
        size: u64,
        max: u64,
    },
    CorruptRecord {
        topic_partition: String,
        crc: u32,
    },
    /// The batch's last offset is negative.
    OffsetRange {
        topic_partition: String,
        last_offset: i64,
    },
    /// The batch's record count is not positive.
    RecordCount {
        topic_partition: String,
        count: i32,
    },
    /// The batch's record count does not match its last offset.
    InconsistentCount {
        topic_partition: String,
        last_offset: i64,
        count: i32,
    },
    /// A client sent a control batch, which only a coordinator may write.
    ControlBatch {
        topic_partition: String,
    },
    /// The batch has a producer id, but a negative sequence number.
    Sequence {
        topic_partition: String,
        producer_id: i64,
        sequence: i32,
    },
    /// The records cannot be parsed.
    MalformedRecords {
        topic_partition: String,
        error: RecordError,
    },
    /// The compression codec is unknown, or the records cannot be decompressed with it.
    Undecodable {
        topic_partition: String,
        error: RecordError,
    },
    /// The decompressed records would exceed `max` bytes.
    UnpackedTooLarge {
        topic_partition: String,
        max: u64,
    },
    /// The offsets of compressed records are not consecutive from 0.
    InnerOffsets {
        topic_partition: String,
    },
    /// Larger than `max.message.bytes` after conversion to the topic's `compression.type`.
    RebuiltTooLarge {
        topic_partition: String,
        size: u64,
        max: u64,
    },
    /// One or more records failed validation.
    InvalidRecords {
        records: Vec<InvalidRecord>,
        /// Whether the error is reported as INVALID_TIMESTAMP.
        timestamp: bool,
    },
    /// Larger than `segment.bytes`.
    RecordBatchTooLarge {
        topic_partition: String,
        size: u64,
        max: u64,
    },
    InvalidProducerEpoch {
        topic_partition: String,
        producer_id: i64,
        offset: i64,
        epoch: i16,
        last_epoch: i16,
    },
    OutOfOrderSequence {
        topic_partition: String,
        producer_id: i64,
        offset: i64,
        sequence: i32,
        last_sequence: i32,
        /// The request's producer epoch and the current one, if the batch starts a new epoch.
        new_epoch: Option<(i16, i16)>,
    },
    /// A non-transactional batch while the producer's transaction is open.
    InvalidTxnState {
        topic_partition: String,
        producer_id: i64,
        offset: i64,
    },
    Storage(DiskError),
}

impl AppendError {
    /// Kafka's error code.
    pub fn error_code(&self) -> i16 {
        let code = match self {
            // Kafka does not map these exceptions, so they become UNKNOWN_SERVER_ERROR.
            AppendError::Undecodable { .. } | AppendError::InnerOffsets { .. } => ErrorCode::UNKNOWN_SERVER_ERROR,
            AppendError::CorruptRecord { .. } => ErrorCode::CORRUPT_MESSAGE,
            AppendError::RecordTooLarge { .. }
            | AppendError::RebuiltTooLarge { .. }
            | AppendError::UnpackedTooLarge { .. } => ErrorCode::MESSAGE_TOO_LARGE,
            AppendError::RecordBatchTooLarge { .. } => ErrorCode::RECORD_LIST_TOO_LARGE,
            AppendError::InvalidRecords { timestamp: true, .. } => ErrorCode::INVALID_TIMESTAMP,
            AppendError::OutOfOrderSequence { .. } => ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER,
            AppendError::InvalidProducerEpoch { .. } => ErrorCode::INVALID_PRODUCER_EPOCH,
            AppendError::InvalidTxnState { .. } => ErrorCode::INVALID_TXN_STATE,
            AppendError::Storage(_) => ErrorCode::KAFKA_STORAGE_ERROR,
            AppendError::BaseOffset { .. }
            | AppendError::OffsetRange { .. }
            | AppendError::RecordCount { .. }
            | AppendError::InconsistentCount { .. }
            | AppendError::ControlBatch { .. }
            | AppendError::Sequence { .. }
            | AppendError::MalformedRecords { .. }
            | AppendError::InvalidRecords { timestamp: false, .. } => ErrorCode::INVALID_RECORD,
        };
        code.0
    }

    /// The `error_message` of the Produce response. It is set only for invalid records; Kafka only logs the others.
    pub fn error_message(&self) -> Option<String> {
        matches!(self, AppendError::InvalidRecords { .. }).then(|| self.to_string())
    }

    pub fn record_errors(&self) -> &[InvalidRecord] {
        match self {
            AppendError::InvalidRecords { records, .. } => records,
            _ => &[],
        }
    }

    /// Whether a Produce response with this error carries the log start offset instead of −1.
    pub fn tells_log_start_offset(&self) -> bool {
        !matches!(
            self,
            AppendError::RecordTooLarge { .. }
                | AppendError::CorruptRecord { .. }
                | AppendError::RecordBatchTooLarge { .. }
                | AppendError::RebuiltTooLarge { .. }
                | AppendError::UnpackedTooLarge { .. }
                | AppendError::Storage(_)
        )
    }
}

impl std::fmt::Display for AppendError {
    /// Uses Kafka's exception messages.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            AppendError::BaseOffset { topic_partition, base_offset } => write!(
                f,
                "The baseOffset of the record batch in the append to {topic_partition} should be 0, but it is {base_offset}"
            ),
            AppendError::RecordTooLarge { topic_partition, size, max } => write!(
                f,
                "The record batch size in the append to {topic_partition} is {size} bytes which exceeds the maximum \
                 configured value of {max})."
            ),
            AppendError::CorruptRecord { topic_partition, crc } => {
                write!(f, "Record is corrupt (stored crc = {crc}) in topic partition {topic_partition}.")
            }
            AppendError::OffsetRange { topic_partition, last_offset } => {
                write!(f, "Batch has an invalid offset range: [0, {last_offset}] in topic partition {topic_partition}")
            }
            AppendError::RecordCount { topic_partition, count } => {
                write!(f, "Invalid reported count for record batch: {count} in topic partition {topic_partition}")
            }
            AppendError::InconsistentCount { topic_partition, last_offset, count } => write!(
                f,
                "Inconsistent batch offset range [0, {last_offset}] and count of records {count} in topic partition \
                 {topic_partition}"
            ),
            AppendError::ControlBatch { topic_partition } => {
                write!(f, "Clients are not allowed to write control records in topic partition {topic_partition}")
            }
            AppendError::Sequence { topic_partition, producer_id, sequence } => write!(
                f,
                "Invalid sequence number {sequence} in record batch with producerId {producer_id} in topic partition \
                 {topic_partition}"
            ),
            AppendError::MalformedRecords { topic_partition, error }
            | AppendError::Undecodable { topic_partition, error } => {
                write!(f, "{error} in topic partition {topic_partition}")
            }
            AppendError::UnpackedTooLarge { topic_partition, max } => {
                write!(f, "Records of more than {max} bytes, compressed, in the append to {topic_partition}")
            }
            AppendError::InnerOffsets { topic_partition } => {
                write!(f, "Offsets of compressed records do not count up from 0 in topic partition {topic_partition}")
            }
            AppendError::RebuiltTooLarge { topic_partition, size, max } => write!(
                f,
                "Message batch size is {size} bytes in append topartition {topic_partition} which exceeds the maximum \
                 configured size of {max}."
            ),
            AppendError::InvalidRecords { timestamp: true, .. } => {
                f.write_str("One or more records have been rejected due to invalid timestamp")
            }
            AppendError::InvalidRecords { records, .. } => {
                write!(
                    f,
                    "One or more records have been rejected due to {} record errors in total, and only showing the \
                     first three errors at most: [",
                    records.len()
                )?;
                for (i, InvalidRecord { batch_index, message }) in records.iter().take(3).enumerate() {
                    let separator = if i == 0 { "" } else { ", " };
                    write!(f, "{separator}RecordError(batchIndex={batch_index}, message='{message}')")?;
                }
                f.write_str("]")
            }
            AppendError::RecordBatchTooLarge { topic_partition, size, max } => write!(
                f,
                "Message batch size is {size} bytes in append to partition {topic_partition}, which exceeds the maximum \
                 configured segment size of {max}."
            ),
            AppendError::InvalidProducerEpoch { topic_partition, producer_id, offset, epoch, last_epoch } => write!(
                f,
                "Epoch of producer {producer_id} at offset {offset} in {topic_partition} is {epoch}, which is < the \
                 last seen epoch {last_epoch} (TV-1)"
            ),
            AppendError::OutOfOrderSequence {
                topic_partition,
                producer_id,
                offset,
                sequence,
                new_epoch: Some((epoch, known)),
                ..
            } => write!(
                f,
                "Invalid sequence number for new epoch of producer {producer_id}at offset {offset} in partition \
                 {topic_partition}: {epoch} (request epoch), {sequence} (seq. number), {known} (current producer epoch)"
            ),
            AppendError::OutOfOrderSequence {
                topic_partition, producer_id, offset, sequence, last_sequence, ..
            } => {
                write!(
                    f,
                    "Out of order sequence number for producer {producer_id} at offset {offset} in partition \
                     {topic_partition}: {sequence} (incoming seq. number), {last_sequence} (current end sequence number)"
                )
            }
            AppendError::InvalidTxnState { topic_partition, producer_id, offset } => write!(
                f,
                "Expected transactional write from producer {producer_id} at offset {offset} in partition \
                 {topic_partition}"
            ),
            AppendError::Storage(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for AppendError {}

impl From<DiskError> for AppendError {
    fn from(error: DiskError) -> AppendError {
        AppendError::Storage(error)
    }
}
