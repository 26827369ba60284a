//! Reads a file front to back through a window of bounded size.

use super::Failure;
use crate::protocol::disk::{Disk, DiskError, Slice};
use crate::protocol::record::{Batch, BatchError, LOG_OVERHEAD, MAGIC_VALUE_V2, MIN_RECORD_OVERHEAD};

/// The size of one read. It is small enough to stay in the processor's cache between the read and the checksum.
const WINDOW_BYTES: u64 = 128 * 1024;
/// A batch begins with its base offset, its length, the leader epoch and the magic byte.
const LENGTH_POSITION: usize = 8;
const MAGIC_POSITION: usize = 16;
/// The bytes that Kafka requires before it reads a batch's length: those up to the magic byte, and one more.
const HEADER_BYTES: usize = MAGIC_POSITION + 2;

/// Read-only access to files. Every [`Disk`] has it.
pub trait Files {
    /// The whole file, which need not be in memory.
    fn contents(&mut self, path: &str) -> Result<Slice, DiskError>;
}

impl<D: Disk> Files for D {
    fn contents(&mut self, path: &str) -> Result<Slice, DiskError> {
        let file = self.open_existing(path)?;
        let contents = self.len(file).and_then(|len| self.slice(file, 0, len));
        self.close(file);
        contents
    }
}

pub(super) struct Input {
    pub path: String,
    /// The file's length. It may be lowered to ignore the rest of the file.
    pub len: u64,
    contents: Slice,
    /// The bytes of the latest read from the disk, which begin at `window_start`. A file in memory needs no window.
    window: Vec<u8>,
    window_start: u64,
}

impl Input {
    pub(crate) fn open(files: &mut dyn Files, path: &str) -> Result<Input, Failure> {
        let contents = files.contents(path)?;
        Ok(Input {
            path: path.to_owned(),
            len: contents.size_in_bytes(),
            contents,
            window: Vec::new(),
            window_start: 0,
        })
    }

    /// Reads `len` bytes, or fewer at the end of the file.
    pub(crate) fn read(&mut self, position: u64, len: u64) -> Result<&[u8], Failure> {
        let left = self.len.saturating_sub(position);
        let len = len.min(left);

        // The bytes that are in memory, and their position in the file.
        let (bytes, start): (&[u8], u64) = match &self.contents {
            Slice::Bytes(bytes) => (bytes, 0),
            Slice::File(range) => {
                let is_in_window =
                    position >= self.window_start && position + len <= self.window_start + self.window.len() as u64;
                if !is_in_window {
                    self.window.resize(len.max(WINDOW_BYTES).min(left) as usize, 0);
                    self.window_start = position;
                    range.source.read_at(range.position + position, &mut self.window)?;
                }
                (&self.window, self.window_start)
            }
        };

        let offset = position - start;
        Ok(bytes
            .get(offset as usize..(offset + len) as usize)
            .unwrap_or_default())
    }

    /// An entry of an index; `None` beyond the last whole one.
    pub(crate) fn entry<const N: usize>(&mut self, slot: u64) -> Result<Option<[u8; N]>, Failure> {
        Ok(self.read(slot * N as u64, N as u64)?.try_into().ok())
    }

    /// The batch at a position; `None` if the file ends before it does (`FileLogInputStream.nextBatch`).
    pub(crate) fn batch(&mut self, position: u64) -> Result<Option<Batch<&[u8]>>, Failure> {
        let Ok(header) = <[u8; HEADER_BYTES]>::try_from(self.read(position, HEADER_BYTES as u64)?) else {
            return Ok(None);
        };

        let length = i32::from_be_bytes(field(&header, LENGTH_POSITION));
        if length < MIN_RECORD_OVERHEAD {
            return Err(self.damage(position, BatchError::SizeBelowMinimum { size: length }));
        }

        let size = length as u64 + LOG_OVERHEAD as u64;
        if position + size > self.len {
            return Ok(None);
        }

        match header[MAGIC_POSITION] as i8 {
            MAGIC_VALUE_V2 if size >= crate::protocol::record::RECORD_BATCH_OVERHEAD as u64 => {
                Ok(Batch::new(self.read(position, size)?).ok())
            }
            MAGIC_VALUE_V2 => Err(self.damage(position, BatchError::TooShort { size })),
            magic @ (0 | 1) => Err(self.damage(
                position,
                format_args!("magic {magic} is a message format from before Kafka 0.11, which steplog cannot read"),
            )),
            magic => Err(self.damage(position, BatchError::Magic { magic })),
        }
    }

    /// The error for damaged contents at a position of this file.
    pub(crate) fn damage(&self, position: u64, why: impl std::fmt::Display) -> Failure {
        Failure::at(&self.path, position, why)
    }
}

/// The `N` bytes at `at`, with zeros for those that are missing.
pub(super) fn field<const N: usize>(bytes: &[u8], at: usize) -> [u8; N] {
    std::array::from_fn(|i| bytes.get(at + i).copied().unwrap_or_default())
}
