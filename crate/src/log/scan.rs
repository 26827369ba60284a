//! Iterates over the batches of a segment file. Reads only headers unless the caller requests a whole batch.

use bytes::Bytes;

use super::file_names::OFFSET_MAX;
use super::partition_log::LogError;
use crate::disk::{Disk, FileId};
use crate::record::{Batch, BatchError, LOG_OVERHEAD, RECORD_BATCH_OVERHEAD, is_legacy_message};

/// The read-ahead for a header search near a position: one index interval and one header.
pub(super) const HEADERS_WINDOW_BYTES: u64 = 4096 + RECORD_BATCH_OVERHEAD as u64;
/// The read-ahead for reading a whole segment.
pub(super) const RECOVERY_WINDOW_BYTES: u64 = 256 * 1024;

/// A cursor at a batch boundary, with a read-ahead buffer.
#[derive(Debug, Clone)]
pub(super) struct Scan {
    file: FileId,
    /// The segment's base offset, for errors.
    base_offset: i64,
    position: u64,
    end: u64,
    window_bytes: u64,
    window: Bytes,
    window_start: u64,
}

/// A batch found by a scan.
#[derive(Debug, Clone)]
pub(super) struct Found {
    pub position: u64,
    pub size: u64,
    /// Only the header. Its length field still gives the size of the whole batch.
    header: [u8; RECORD_BATCH_OVERHEAD],
}

/// The result of [`Scan::next`].
pub(super) enum Next {
    Batch(Found),
    /// The end of the file, or a partial batch.
    End,
    /// Not a valid magic 2 batch header.
    Bad(BatchError),
}

impl Scan {
    pub fn new(file: FileId, base_offset: i64, position: u64, end: u64, window_bytes: u64) -> Scan {
        Scan { file, base_offset, position, end, window_bytes, window: Bytes::new(), window_start: position }
    }

    pub fn position(&self) -> u64 {
        self.position
    }

    /// False after [`Next::End`] if the last batch is incomplete.
    pub fn is_at_end(&self) -> bool {
        self.position >= self.end
    }

    /// Advances past the next batch. An intact message with magic 0 or 1 is an error rather than [`Next::Bad`], so that
    /// nothing truncates it.
    pub fn next(&mut self, disk: &dyn Disk) -> Result<Next, LogError> {
        let left = self.end.saturating_sub(self.position);
        if left < LOG_OVERHEAD as u64 {
            return Ok(Next::End);
        }
        let header = self.bytes(disk, self.position, RECORD_BATCH_OVERHEAD as u64)?;
        let Some(length) = header.get(8..LOG_OVERHEAD) else { return Ok(Next::End) };
        let length = i32::from_be_bytes(std::array::from_fn(|i| length[i]));
        if length < crate::record::MIN_RECORD_OVERHEAD {
            return Ok(Next::Bad(BatchError::SizeBelowMinimum { size: length }));
        }
        let size = length as u64 + LOG_OVERHEAD as u64;
        // Kafka checks the size first: a batch that extends past the end is partial, whatever its magic.
        if size > left {
            return Ok(Next::End);
        }
        if let Some(&magic) = header.get(16)
            && magic as i8 != crate::record::MAGIC_VALUE_V2
        {
            let error = BatchError::Magic { magic: magic as i8 };
            if magic <= 1 && is_legacy_message(&self.bytes(disk, self.position, size)?) {
                return Err(LogError::Corrupt { base_offset: self.base_offset, position: self.position, error });
            }
            return Ok(Next::Bad(error));
        }
        let Ok(header) = header.as_ref().try_into() else {
            return Ok(Next::Bad(BatchError::TooShort { size }));
        };
        if size < RECORD_BATCH_OVERHEAD as u64 {
            return Ok(Next::Bad(BatchError::TooShort { size }));
        }
        let found = Found { position: self.position, size, header };
        self.position += size;
        Ok(Next::Batch(found))
    }

    /// Like [`Scan::next`], but an invalid header is an error.
    pub fn next_whole(&mut self, disk: &dyn Disk) -> Result<Option<Found>, LogError> {
        match self.next(disk)? {
            Next::Batch(found) => Ok(Some(found)),
            Next::End => Ok(None),
            Next::Bad(error) => Err(self.corrupt(error)),
        }
    }

    /// Reads the whole of a batch that this scan found.
    pub fn whole(&mut self, disk: &dyn Disk, found: &Found) -> Result<Batch<Bytes>, LogError> {
        let bytes = self.bytes(disk, found.position, found.size)?;
        let base_offset = self.base_offset;
        Batch::new(bytes).map_err(|error| LogError::Corrupt { base_offset, position: found.position, error })
    }

    /// The error for invalid data at the current position.
    pub fn corrupt(&self, error: BatchError) -> LogError {
        let base_offset = self.base_offset;
        let position = self.position;
        match error {
            // Not the old format, which `next` would have recognised.
            BatchError::Magic { magic: 0 | 1 } => LogError::Damaged { base_offset, position },
            error => LogError::Corrupt { base_offset, position, error },
        }
    }

    fn bytes(&mut self, disk: &dyn Disk, position: u64, len: u64) -> Result<Bytes, LogError> {
        let in_window = position
            .checked_sub(self.window_start)
            .filter(|from| from + len <= self.window.len() as u64);
        if let Some(from) = in_window {
            return Ok(self.window.slice(from as usize..(from + len) as usize));
        }
        let wanted = len.max(self.window_bytes).min(self.end.saturating_sub(position));
        self.window = disk.read(self.file, position, wanted)?;
        self.window_start = position;
        Ok(self.window.slice(..self.window.len().min(len as usize)))
    }
}

impl Found {
    pub fn header(&self) -> HeaderView<'_> {
        HeaderView(&self.header)
    }
}

/// The fields of a batch header that a scan needs.
pub(super) struct HeaderView<'a>(&'a [u8; RECORD_BATCH_OVERHEAD]);

impl HeaderView<'_> {
    pub fn base_offset(&self) -> i64 {
        i64::from_be_bytes(std::array::from_fn(|i| self.0[i]))
    }

    pub fn last_offset(&self) -> i64 {
        let delta = i32::from_be_bytes(std::array::from_fn(|i| self.0[23 + i]));
        self.base_offset().wrapping_add(i64::from(delta))
    }

    /// Whether the batch can be the next one in a segment: its offsets do not decrease and fit in the index. The CRC
    /// does not cover the base offset.
    pub fn follows(&self, next_offset: i64, segment_base_offset: i64) -> bool {
        let delta = i32::from_be_bytes(std::array::from_fn(|i| self.0[23 + i]));
        self.base_offset() >= next_offset
            && delta >= 0
            && self.base_offset() <= OFFSET_MAX
            && self
                .last_offset()
                .checked_sub(segment_base_offset)
                .is_some_and(|relative| relative <= i64::from(i32::MAX))
    }

    /// Whether the transactional flag is set and the control flag is not.
    pub fn is_transactional_data(&self) -> bool {
        self.0[22] & 0x30 == 0x10
    }

    pub fn producer_id(&self) -> i64 {
        i64::from_be_bytes(std::array::from_fn(|i| self.0[43 + i]))
    }

    pub fn has_records(&self) -> bool {
        self.0[57..] != [0; 4]
    }

    pub fn max_timestamp(&self) -> i64 {
        i64::from_be_bytes(std::array::from_fn(|i| self.0[35 + i]))
    }
}
