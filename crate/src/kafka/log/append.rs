//! Appends on a leader (`UnifiedLog`, `LogValidator`). A batch passes these steps, in Kafka's order:
//!
//! 1. Its header is checked here, and its records in `validate`.
//! 2. The leader epoch is recorded, and a new segment is rolled if the active one cannot take the batch.
//! 3. The producer's state is checked, which detects a duplicate, a stale epoch or a gap in the sequence numbers.
//! 4. The batch is written with its offsets, and the producer's state is updated.

use bytes::Bytes;

use super::append_error::AppendError;
use super::partition_log::Log;
use super::producers::Origin;
use super::segment::{AppendedBytes, BatchSummary};
use super::validate::Validated;
use crate::protocol::disk::Disk;
use crate::protocol::record::{Batch, CompressionType, NO_TIMESTAMP, RecordError, TimestampType};

/// The result of an append.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Appended {
    pub first_offset: i64,
    pub last_offset: i64,
    /// The time of the append if the topic uses LogAppendTime, and −1 otherwise. For a duplicate, it is the original
    /// batch's largest timestamp, whatever the timestamp type.
    pub log_append_time: i64,
    /// The batch is a duplicate, so nothing was appended.
    pub duplicate: bool,
    /// The base offset of the new segment, if the append rolled one. The caller should flush the earlier segments.
    pub rolled: Option<i64>,
    pub size: u64,
}

impl Log {
    /// Validates a client's batch, assigns its offsets and the leader epoch, and appends it. The records are written
    /// unchanged unless the topic requires another codec. A duplicate is not appended; the result has the offsets of
    /// the original batch.
    pub fn append_as_leader(
        &mut self,
        disk: &mut dyn Disk,
        batch: &Batch<Bytes>,
        leader_epoch: i32,
        now_ms: i64,
    ) -> Result<Appended, AppendError> {
        self.append_from(disk, Origin::Client, batch, leader_epoch, now_ms)
    }

    /// [`Log::append_as_leader`] with the checks for `origin`.
    pub(crate) fn append_from(
        &mut self,
        disk: &mut dyn Disk,
        origin: Origin,
        batch: &Batch<Bytes>,
        leader_epoch: i32,
        now_ms: i64,
    ) -> Result<Appended, AppendError> {
        self.check_batch(batch, origin)?;
        let Validated { max_timestamp: create_time, recompressed } = self.validate(batch, now_ms)?;
        // A batch that had to be converted to the topic's codec takes the place of the original.
        let batch = recompressed.as_ref().unwrap_or(batch);

        let timestamp_type = self.config.message_timestamp_type;
        let max_timestamp = if timestamp_type == TimestampType::LogAppendTime { now_ms } else { create_time };
        let first_offset = self.log_end_offset;
        let summary = BatchSummary {
            last_offset: first_offset.saturating_add(i64::from(batch.last_offset_delta())),
            max_timestamp,
            size: batch.size_in_bytes(),
        };

        // As in Kafka, the epoch is assigned and the segment rolled before the producer checks, so a rejected batch can
        // cause both.
        self.leader_epochs.assign(disk, leader_epoch, first_offset)?;
        if summary.size > self.config.segment_bytes {
            return Err(AppendError::RecordBatchTooLarge {
                topic_partition: self.name().to_owned(),
                size: summary.size,
                max: self.config.segment_bytes,
            });
        }
        let rolled = self
            .maybe_roll(disk, first_offset, summary, now_ms)?
            .then_some(first_offset);

        if batch.has_producer_id() && origin == Origin::Client {
            if let Some(original) = self.producers.find_duplicate(batch) {
                return Ok(Appended {
                    first_offset: original.first_offset(),
                    last_offset: original.last_offset,
                    log_append_time: original.timestamp,
                    duplicate: true,
                    rolled,
                    size: 0,
                });
            }
            self.producers.check(self.name(), batch, first_offset)?;
        }

        let header = batch.stored_header(first_offset, leader_epoch, timestamp_type, max_timestamp);
        let parts = [&header, batch.compressed_records()];
        // Only ordinary client batches may be buffered. The records of a coordinator or a transaction must reach the
        // files in order with the related records of other partitions.
        let may_buffer = origin == Origin::Client && !batch.is_transactional();
        let bytes = if may_buffer {
            AppendedBytes::Buffered(&header, batch.bytes().slice(header.len()..))
        } else {
            AppendedBytes::Parts(&parts)
        };
        self.append_bytes(disk, bytes, &[summary])?;

        let aborted = self.producers.update(batch, first_offset, max_timestamp);
        self.index_abort(disk, aborted)?;
        self.flush_if_due(disk)?;

        Ok(Appended {
            first_offset,
            last_offset: summary.last_offset,
            log_append_time: if timestamp_type == TimestampType::LogAppendTime { now_ms } else { NO_TIMESTAMP },
            duplicate: false,
            rolled,
            size: summary.size,
        })
    }

    /// Appends a batch from this node or a trusted peer with its own base offset and leader epoch, such as metadata
    /// records or a control batch. Checks only the CRC and the offsets.
    pub fn append_as_internal(
        &mut self,
        disk: &mut dyn Disk,
        batch: &Batch<Bytes>,
        now_ms: i64,
    ) -> Result<Appended, AppendError> {
        let first_offset = batch.base_offset();
        if !batch.is_crc_valid() {
            return Err(self.corrupt(batch));
        }
        if first_offset < self.log_end_offset || batch.last_offset_delta() < 0 {
            return Err(AppendError::BaseOffset { topic_partition: self.name().to_owned(), base_offset: first_offset });
        }

        let summary = BatchSummary::of(batch);
        self.leader_epochs
            .assign(disk, batch.partition_leader_epoch(), first_offset)?;
        let rolled = self
            .maybe_roll(disk, first_offset, summary, now_ms)?
            .then_some(first_offset);

        self.append_bytes(disk, AppendedBytes::Parts(&[batch.bytes()]), &[summary])?;
        let aborted = self.producers.replay(batch);
        self.index_abort(disk, aborted)?;
        self.flush_if_due(disk)?;

        let last_offset = summary.last_offset;
        let size = summary.size;
        Ok(Appended { first_offset, last_offset, log_append_time: NO_TIMESTAMP, duplicate: false, rolled, size })
    }

    /// The batch-level checks, in Kafka's order.
    fn check_batch(&self, batch: &Batch<Bytes>, origin: Origin) -> Result<(), AppendError> {
        let topic_partition = || self.name().to_owned();
        if batch.base_offset() != 0 {
            let base_offset = batch.base_offset();
            return Err(AppendError::BaseOffset { topic_partition: topic_partition(), base_offset });
        }

        let size = batch.size_in_bytes();
        let max = self.config.max_message_bytes;
        if size > max {
            return Err(AppendError::RecordTooLarge { topic_partition: topic_partition(), size, max });
        }
        if !batch.is_crc_valid() {
            return Err(self.corrupt(batch));
        }
        if let CompressionType::Unknown(id) = batch.compression_type() {
            let error = RecordError::UnknownCodec { id };
            return Err(AppendError::Undecodable { topic_partition: topic_partition(), error });
        }

        let last_offset = batch.last_offset();
        let count = batch.record_count();
        if last_offset < 0 {
            return Err(AppendError::OffsetRange { topic_partition: topic_partition(), last_offset });
        }
        if count <= 0 {
            return Err(AppendError::RecordCount { topic_partition: topic_partition(), count });
        }
        if last_offset + 1 != i64::from(count) {
            return Err(AppendError::InconsistentCount { topic_partition: topic_partition(), last_offset, count });
        }

        if origin != Origin::Coordinator && batch.is_control_batch() {
            return Err(AppendError::ControlBatch { topic_partition: topic_partition() });
        }
        if origin != Origin::Coordinator && batch.has_producer_id() && batch.base_sequence() < 0 {
            let producer_id = batch.producer_id();
            let sequence = batch.base_sequence();
            return Err(AppendError::Sequence { topic_partition: topic_partition(), producer_id, sequence });
        }

        Ok(())
    }

    fn corrupt(&self, batch: &Batch<Bytes>) -> AppendError {
        AppendError::CorruptRecord { topic_partition: self.name().to_owned(), crc: batch.crc() }
    }
}
