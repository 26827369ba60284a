//! Reading: slices of the files for fetches, and lookups by timestamp.

use super::error::LogError;
use super::partition_log::{Log, OffsetMetadata};
use super::segment::Segment;
use crate::protocol::disk::{Disk, Slice};
use crate::protocol::record::{NO_TIMESTAMP, RecordError};

/// The result of a read from the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Read {
    /// The data, or `None` if there is none. It starts with the batch that contains the fetch offset, and may end with
    /// a partial batch.
    pub records: Option<Slice>,
    pub size: u64,
    /// The offset and file position at which the read starts.
    pub fetch_offset: OffsetMetadata,
    /// Whether the size limit is smaller than the first batch.
    pub first_entry_incomplete: bool,
}

/// Why a read or a lookup failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReadError {
    /// The offset is below the log start offset or above the log end offset (OFFSET_OUT_OF_RANGE).
    OffsetOutOfRange {
        offset: i64,
        log_start_offset: i64,
        log_end_offset: i64,
    },
    Log(LogError),
    /// A lookup could not decompress or parse the records of a batch.
    Records {
        base_offset: i64,
        error: RecordError,
    },
}

impl std::fmt::Display for ReadError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            ReadError::OffsetOutOfRange { offset, log_start_offset, log_end_offset } => write!(
                f,
                "Received request for offset {offset}, but we only have log segments in the range {log_start_offset} \
                 to {log_end_offset}."
            ),
            ReadError::Log(error) => error.fmt(f),
            ReadError::Records { base_offset, error } => write!(f, "batch at offset {base_offset}: {error}"),
        }
    }
}

impl std::error::Error for ReadError {}

impl<E: Into<LogError>> From<E> for ReadError {
    fn from(error: E) -> ReadError {
        ReadError::Log(error.into())
    }
}

/// The result of a lookup by timestamp.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimestampAndOffset {
    pub timestamp: i64,
    pub offset: i64,
    pub leader_epoch: i32,
}

impl Log {
    /// Reads at most `bytes_max`, starting with the batch that contains `offset` and stopping before `upper_bound`: the
    /// high watermark or last stable offset for consumers, the log end offset for followers. With `min_one_message`,
    /// the first batch is returned in full even if it exceeds `bytes_max` (KIP-74).
    pub fn read(
        &self,
        disk: &dyn Disk,
        offset: i64,
        bytes_max: u64,
        upper_bound: i64,
        min_one_message: bool,
    ) -> Result<Read, ReadError> {
        if offset < self.log_start_offset || offset > self.log_end_offset {
            return Err(ReadError::OffsetOutOfRange {
                offset,
                log_start_offset: self.log_start_offset,
                log_end_offset: self.log_end_offset,
            });
        }

        let end = self.log_end_offset_metadata();
        let empty_read = |fetch_offset| Read { records: None, size: 0, fetch_offset, first_entry_incomplete: false };
        if offset >= upper_bound {
            let metadata = if offset == end.offset { end } else { self.offset_metadata(disk, offset)? };
            return Ok(empty_read(metadata));
        }

        // Most reads are bounded by the log end offset, whose position needs no index lookup.
        let bound = if upper_bound >= end.offset { end } else { self.offset_metadata(disk, upper_bound)? };
        let first_base = self.floor_base_offset(offset).unwrap_or(offset);
        // A read never spans segments. But compaction may have removed every batch from `offset` to the end of its
        // segment, so the read uses the first segment that still has one.
        for (base, segment) in self.segments.range(first_base..) {
            let Some(first_batch) = segment.find(disk, offset)? else { continue };
            let position = first_batch.position;
            let fetch_offset = OffsetMetadata { offset, segment_base_offset: *base, position };

            let end_position = if *base == bound.segment_base_offset { bound.position } else { segment.size };
            let size_limit = if min_one_message { bytes_max.max(first_batch.size) } else { bytes_max };
            let size = size_limit.min(end_position.saturating_sub(position));
            if size == 0 {
                return Ok(empty_read(fetch_offset));
            }

            let records = Some(disk.slice(segment.log, position, size)?);
            return Ok(Read { records, size, fetch_offset, first_entry_incomplete: size_limit < first_batch.size });
        }
        Ok(empty_read(end))
    }

    /// Like [`Log::read`], but it always makes progress: the first batch is returned whatever its size.
    pub(crate) fn read_at_least_one_batch(
        &self,
        disk: &dyn Disk,
        offset: i64,
        bytes_max: u64,
        upper_bound: i64,
    ) -> Result<Read, ReadError> {
        self.read(disk, offset, bytes_max, upper_bound, /* min_one_message */ true)
    }

    /// The first record, in offset order, whose timestamp is at least `timestamp`.
    pub fn offset_for_timestamp(
        &self,
        disk: &dyn Disk,
        timestamp: i64,
    ) -> Result<Option<TimestampAndOffset>, ReadError> {
        // A segment's largest timestamp may belong to a deleted record or an empty batch, so later segments are
        // searched too.
        for segment in self.segments.values() {
            if segment.max_timestamp_so_far.timestamp < timestamp {
                continue;
            }

            let indexed = segment.time_index.lookup(disk, timestamp)?;
            let start = segment
                .offset_index
                .lookup(disk, indexed.offset.max(self.log_start_offset))?;
            let at_least =
                |record_timestamp: i64, offset: i64| record_timestamp >= timestamp && offset >= self.log_start_offset;
            if let Some(found) = first_record(disk, segment, start.position, timestamp, at_least)? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    /// The first record with the largest timestamp.
    pub fn offset_of_max_timestamp(&self, disk: &dyn Disk) -> Result<Option<TimestampAndOffset>, ReadError> {
        let mut largest: Option<TimestampAndOffset> = None;
        // The search runs from the newest segment to the oldest, so an earlier record wins a tie.
        for segment in self.segments.values().rev() {
            // Starting at 0 leaves out the records without a timestamp, which have -1.
            let largest_so_far = largest.map_or(0, |record| record.timestamp);
            if segment.max_timestamp_so_far.timestamp >= largest_so_far
                && let Some(record) = max_timestamp_record(disk, segment)?
                && record.timestamp >= largest_so_far
            {
                largest = Some(record);
            }
        }
        Ok(largest)
    }
}

/// The first record with the largest timestamp in one segment.
fn max_timestamp_record(disk: &dyn Disk, segment: &Segment) -> Result<Option<TimestampAndOffset>, ReadError> {
    let first_with_timestamp = |position, timestamp| {
        first_record(disk, segment, position, timestamp, |record_timestamp, _| record_timestamp == timestamp)
    };
    let max = segment.max_timestamp_so_far;
    let indexed = segment.offset_index.lookup(disk, max.offset)?;
    if let Some(found) = first_with_timestamp(indexed.position, max.timestamp)? {
        return Ok(Some(found));
    }

    // No record has the indexed timestamp, because compaction has emptied its batch. Find the largest timestamp among
    // the batches that still have records.
    let mut scan = segment.scan(0);
    let mut largest_position = 0;
    let mut largest_timestamp = NO_TIMESTAMP;
    while let Some(found) = scan.next_or_error(disk)? {
        if found.header().has_records() && found.header().max_timestamp() > largest_timestamp {
            largest_position = found.position;
            largest_timestamp = found.header().max_timestamp();
        }
    }
    first_with_timestamp(largest_position, largest_timestamp)
}

/// The first record at or after `position` for which `wanted(timestamp, offset)` is true. Skips batches whose largest
/// timestamp is below `timestamp_min`.
fn first_record(
    disk: &dyn Disk,
    segment: &Segment,
    position: u64,
    timestamp_min: i64,
    wanted: impl Fn(i64, i64) -> bool,
) -> Result<Option<TimestampAndOffset>, ReadError> {
    let mut scan = segment.scan(position);
    while let Some(found) = scan.next_or_error(disk)? {
        if found.header().max_timestamp() < timestamp_min {
            continue;
        }

        let batch = scan.whole(disk, &found)?;
        let base_offset = batch.base_offset();
        let leader_epoch = batch.partition_leader_epoch();
        // No size limit: the batch was decompressed and validated when it was produced.
        let decompressed = batch.decompressed_records(i32::MAX as usize);
        let decompressed = decompressed.map_err(|error| ReadError::Records { base_offset, error })?;
        for record in batch.records_in(&decompressed) {
            let record = record.map_err(|error| ReadError::Records { base_offset, error })?;
            if wanted(record.timestamp, record.offset) {
                let timestamp = record.timestamp;
                let offset = record.offset;
                return Ok(Some(TimestampAndOffset { timestamp, offset, leader_epoch }));
            }
        }
    }
    Ok(None)
}
