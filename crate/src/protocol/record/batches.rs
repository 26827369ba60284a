//! A sequence of batches, as in a Produce request, a Fetch response or a segment file.

use bytes::Bytes;

use super::batch::{Batch, LOG_OVERHEAD, MAGIC_VALUE_V2};

/// The smallest valid value of the length field: a message of magic 0 (`RECORD_OVERHEAD_V0`).
pub const MIN_RECORD_OVERHEAD: i32 = 14;
/// Where the magic byte ends, in every format.
const HEADER_SIZE_UP_TO_MAGIC: usize = 17;

/// Why bytes are not a batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BatchError {
    /// The declared size is too small for the header of any format.
    SizeBelowMinimum { size: i32 },
    /// An unknown format, or magic 0 or 1, which Kafka 4 no longer appends.
    Magic { magic: i8 },
    /// Smaller than the header of a batch.
    TooShort { size: u64 },
    /// The declared size differs from the number of bytes.
    Length { announced: i64, given: u64 },
}

impl std::fmt::Display for BatchError {
    /// The first two are Kafka's messages, which clients receive.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            BatchError::SizeBelowMinimum { size } => {
                write!(f, "Record size {size} is less than the minimum record overhead ({MIN_RECORD_OVERHEAD})")
            }
            BatchError::Magic { magic } => write!(f, "Invalid magic found in record: {magic}"),
            BatchError::TooShort { size } => {
                write!(f, "Record batch is corrupted (the size {size} is smaller than the minimum allowed overhead 61)")
            }
            BatchError::Length { announced, given } => {
                write!(f, "record batch announces {announced} bytes and has {given}")
            }
        }
    }
}

impl std::error::Error for BatchError {}

/// Iterates over the complete batches of `bytes`. Like Kafka's `ByteBufferLogInputStream`, it stops silently at a
/// partial batch. It also stops after an error, because the start of the next batch is then unknown.
#[derive(Debug, Clone)]
pub struct Batches {
    rest: Bytes,
}

impl Batches {
    pub fn new(bytes: Bytes) -> Batches {
        Batches { rest: bytes }
    }

    /// The remaining bytes. After the iteration ends, these are a partial batch, if any.
    pub fn rest(&self) -> &Bytes {
        &self.rest
    }

    /// The size of the next batch, or `None` if it is incomplete.
    fn next_size(&self) -> Result<Option<usize>, BatchError> {
        // A batch starts with its base offset in 8 bytes, followed by its length.
        let Some(length) = self.rest.get(8..LOG_OVERHEAD) else { return Ok(None) };
        let length = i32::from_be_bytes(std::array::from_fn(|i| length[i]));
        if length < MIN_RECORD_OVERHEAD {
            return Err(BatchError::SizeBelowMinimum { size: length });
        }

        let Some(&magic) = self.rest.get(HEADER_SIZE_UP_TO_MAGIC - 1) else { return Ok(None) };
        if magic as i8 != MAGIC_VALUE_V2 {
            return Err(BatchError::Magic { magic: magic as i8 });
        }
        let size = length as usize + LOG_OVERHEAD;
        Ok((size <= self.rest.len()).then_some(size))
    }
}

/// The size of `bytes` without the last `n` complete batches and any partial batch after them.
pub fn without_last_batches(bytes: Bytes, n: u32) -> u64 {
    let sizes: Vec<u64> = Batches::new(bytes)
        .map_while(Result::ok)
        .map(|batch| batch.size_in_bytes())
        .collect();
    sizes.iter().rev().skip(n as usize).sum()
}

impl Iterator for Batches {
    type Item = Result<Batch<Bytes>, BatchError>;

    fn next(&mut self) -> Option<Self::Item> {
        let batch = match self.next_size() {
            Ok(Some(size)) => Batch::new(self.rest.split_to(size)),
            Ok(None) => return None,
            Err(error) => Err(error),
        };
        if batch.is_err() {
            self.rest.clear();
        }
        Some(batch)
    }
}
