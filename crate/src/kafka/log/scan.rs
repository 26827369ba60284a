//! Iterates over the batches of a segment file. Reads only headers unless the caller requests a whole batch.

use bytes::Bytes;

use super::error::LogError;
use super::file_names::OFFSET_MAX;
use crate::protocol::disk::{Disk, FileId};
use crate::protocol::record::{Batch, BatchError, LOG_OVERHEAD, RECORD_BATCH_OVERHEAD, is_legacy_message};

/// The read-ahead for a header search near a position: one index interval and one header.
pub(super) const HEADERS_WINDOW_BYTES: u64 = 4096 + RECORD_BATCH_OVERHEAD as u64;
/// The read-ahead for reading a whole segment.
pub(super) const RECOVERY_WINDOW_BYTES: u64 = 256 * 1024;

// The positions of fields in a batch header.
const LENGTH_AT: usize = 8;
const MAGIC_AT: usize = 16;
const ATTRIBUTES_LOW_BYTE_AT: usize = 22;
const LAST_OFFSET_DELTA_AT: usize = 23;
const MAX_TIMESTAMP_AT: usize = 35;
const PRODUCER_ID_AT: usize = 43;
const RECORD_COUNT_AT: usize = 57;

// The bits of a batch's attributes.
const TRANSACTIONAL_FLAG: u8 = 0x10;
const CONTROL_FLAG: u8 = 0x20;

/// A cursor at a batch boundary, with a read-ahead buffer.
#[derive(Debug, Clone)]
pub(super) struct Scan {
    file: FileId,
    /// The base offset of the segment that is scanned.
    base_offset: i64,
    position: u64,
    end: u64,
    /// How many bytes one read from the disk fetches at least.
    window_bytes: u64,
    /// The bytes that were last read, which start at the file position `window_start`.
    window: Bytes,
    window_start: u64,
}

/// A batch found by a scan.
#[derive(Debug, Clone)]
pub(super) struct Found {
    pub position: u64,
    pub size: u64,
    /// The batch's header, whose length field gives the size of the whole batch.
    header: [u8; RECORD_BATCH_OVERHEAD],
}

/// The result of [`Scan::next`].
pub(super) enum Next {
    Batch(Found),
    /// The end of the file, or a partial batch.
    End,
    /// The bytes are not a valid header of a magic 2 batch.
    Bad(BatchError),
}

impl Scan {
    pub(crate) fn new(file: FileId, base_offset: i64, position: u64, end: u64, window_bytes: u64) -> Scan {
        Scan { file, base_offset, position, end, window_bytes, window: Bytes::new(), window_start: position }
    }

    pub(crate) fn segment_base_offset(&self) -> i64 {
        self.base_offset
    }

    pub(crate) fn position(&self) -> u64 {
        self.position
    }

    /// Whether all bytes were read. After [`Next::End`], false means that the last batch is incomplete.
    pub(crate) fn is_at_end(&self) -> bool {
        self.position >= self.end
    }

    /// Advances past the next batch. An intact message with magic 0 or 1 is an error rather than [`Next::Bad`], so that
    /// nothing truncates it.
    pub(crate) fn next(&mut self, disk: &dyn Disk) -> Result<Next, LogError> {
        let left = self.end.saturating_sub(self.position);
        if left < LOG_OVERHEAD as u64 {
            return Ok(Next::End);
        }

        let header = self.bytes(disk, self.position, RECORD_BATCH_OVERHEAD as u64)?;
        let Some(length) = header.get(LENGTH_AT..LOG_OVERHEAD) else { return Ok(Next::End) };
        let length = i32::from_be_bytes(std::array::from_fn(|i| length[i]));
        if length < crate::protocol::record::MIN_RECORD_OVERHEAD {
            return Ok(Next::Bad(BatchError::SizeBelowMinimum { size: length }));
        }

        let size = length as u64 + LOG_OVERHEAD as u64;
        // Kafka checks the size first: a batch that extends past the end is partial, whatever its magic.
        if size > left {
            return Ok(Next::End);
        }

        if let Some(&magic) = header.get(MAGIC_AT)
            && magic as i8 != crate::protocol::record::MAGIC_VALUE_V2
        {
            let error = BatchError::Magic { magic: magic as i8 };
            if magic <= 1 && is_legacy_message(&self.bytes(disk, self.position, size)?) {
                return Err(LogError::Corrupt { base_offset: self.base_offset, position: self.position, error });
            }
            return Ok(Next::Bad(error));
        }

        // A whole header must fit into the bytes that were read, and also into the size that the batch declares.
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
    pub(crate) fn next_or_error(&mut self, disk: &dyn Disk) -> Result<Option<Found>, LogError> {
        match self.next(disk)? {
            Next::Batch(found) => Ok(Some(found)),
            Next::End => Ok(None),
            Next::Bad(error) => Err(self.corrupt(error)),
        }
    }

    /// Reads the whole of a batch that this scan found.
    pub(crate) fn whole(&mut self, disk: &dyn Disk, found: &Found) -> Result<Batch<Bytes>, LogError> {
        let bytes = self.bytes(disk, found.position, found.size)?;
        let base_offset = self.base_offset;
        Batch::new(bytes).map_err(|error| LogError::Corrupt { base_offset, position: found.position, error })
    }

    /// The error for invalid data at the current position.
    pub(crate) fn corrupt(&self, error: BatchError) -> LogError {
        let base_offset = self.base_offset;
        let position = self.position;
        match error {
            // `next` reports an intact message of an old format itself, so this magic byte is damage.
            BatchError::Magic { magic: 0 | 1 } => LogError::Damaged { base_offset, position },
            error => LogError::Corrupt { base_offset, position, error },
        }
    }

    /// Reads `len` bytes at `position`, or fewer at the end of the file. Refills the window if it does not have them.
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
    pub(crate) fn header(&self) -> HeaderView<'_> {
        HeaderView(&self.header)
    }
}

/// The fields of a batch header that a scan needs.
pub(super) struct HeaderView<'a>(&'a [u8; RECORD_BATCH_OVERHEAD]);

impl HeaderView<'_> {
    pub(crate) fn base_offset(&self) -> i64 {
        i64::from_be_bytes(std::array::from_fn(|i| self.0[i]))
    }

    fn last_offset_delta(&self) -> i32 {
        i32::from_be_bytes(std::array::from_fn(|i| self.0[LAST_OFFSET_DELTA_AT + i]))
    }

    pub(crate) fn last_offset(&self) -> i64 {
        self.base_offset().wrapping_add(i64::from(self.last_offset_delta()))
    }

    /// Whether the batch can be the next one in a segment: its offsets do not decrease and fit in the index. The CRC
    /// does not cover the base offset.
    pub(crate) fn follows(&self, next_offset: i64, segment_base_offset: i64) -> bool {
        let relative_offset = self.last_offset().checked_sub(segment_base_offset);
        let fits_index = relative_offset.is_some_and(|relative| relative <= i64::from(i32::MAX));
        (next_offset..=OFFSET_MAX).contains(&self.base_offset()) && self.last_offset_delta() >= 0 && fits_index
    }

    /// Whether the transactional flag is set and the control flag is not.
    pub(crate) fn is_transactional_data(&self) -> bool {
        self.0[ATTRIBUTES_LOW_BYTE_AT] & (TRANSACTIONAL_FLAG | CONTROL_FLAG) == TRANSACTIONAL_FLAG
    }

    pub(crate) fn producer_id(&self) -> i64 {
        i64::from_be_bytes(std::array::from_fn(|i| self.0[PRODUCER_ID_AT + i]))
    }

    pub(crate) fn has_records(&self) -> bool {
        self.0[RECORD_COUNT_AT..] != [0; 4]
    }

    pub(crate) fn max_timestamp(&self) -> i64 {
        i64::from_be_bytes(std::array::from_fn(|i| self.0[MAX_TIMESTAMP_AT + i]))
    }
}
