//! Splits a connection's byte stream into frames, each prefixed with a 4-byte size.

use bytes::{Bytes, BytesMut};

/// The default of `socket.request.max.bytes`.
pub const FRAME_BYTES_MAX: i32 = 104_857_600;

pub(super) const SIZE_BYTES: usize = 4;

/// The most that is preallocated for a partially received frame, because the peer's size prefix is untrusted.
const RESERVED_BYTES_MAX: usize = 1024 * 1024;

/// The buffer of a larger frame is released after use, so that an idle connection does not hold it indefinitely.
const KEPT_BYTES_MAX: usize = 2 * RESERVED_BYTES_MAX;

/// A frame's size prefix is negative or exceeds the limit. The stream is unrecoverable and the connection must be
/// closed (Kafka's `InvalidReceiveException`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct InvalidFrameSize {
    pub size: i32,
    pub max: i32,
}

/// Buffers received chunks and yields complete frames without their size prefix.
#[derive(Debug, Clone)]
pub struct FrameSplitter {
    max: i32,
    /// Received bytes not yet returned. A frame that lies within one chunk is returned as a slice, without copying.
    chunk: Bytes,
    /// The start of a frame that spans chunks. While this is non-empty, `chunk` is empty.
    partial: BytesMut,
}

impl FrameSplitter {
    pub fn new(max: i32) -> FrameSplitter {
        FrameSplitter { max, chunk: Bytes::new(), partial: BytesMut::new() }
    }

    /// Adds received bytes, which need not end at a frame boundary.
    pub fn push(&mut self, chunk: Bytes) {
        if !self.partial.is_empty() {
            self.partial.extend_from_slice(&chunk);
        } else if self.chunk.is_empty() {
            self.chunk = chunk;
        } else {
            // Bytes of an earlier chunk are left, so both are joined in `partial`, with room for the announced size.
            let announced = self
                .chunk
                .first_chunk()
                .map_or(0, |size| i32::from_be_bytes(*size).max(0) as usize);
            let expected = announced.saturating_add(SIZE_BYTES).min(RESERVED_BYTES_MAX);
            self.partial.reserve(expected.max(self.chunk.len() + chunk.len()));
            self.partial.extend_from_slice(&std::mem::take(&mut self.chunk));
            self.partial.extend_from_slice(&chunk);
        }
    }

    /// The number of received bytes not yet returned in a frame.
    pub fn buffered(&self) -> usize {
        self.chunk.len() + self.partial.len()
    }

    /// The size of the next frame, if a valid prefix has arrived.
    pub(crate) fn announced_size(&self) -> Option<usize> {
        usize::try_from(i32::from_be_bytes(*self.waiting().first_chunk()?)).ok()
    }

    fn waiting(&self) -> &[u8] {
        if self.partial.is_empty() { &self.chunk } else { &self.partial }
    }

    /// The next frame, or `None` if it is incomplete. An error is permanent: later calls return it again.
    pub fn next_frame(&mut self) -> Result<Option<Bytes>, InvalidFrameSize> {
        Ok(self.next_with_prefix()?.as_ref().map(without_prefix))
    }

    /// The result of [`FrameSplitter::next_frame`] with its size prefix.
    pub(crate) fn next_with_prefix(&mut self) -> Result<Option<Bytes>, InvalidFrameSize> {
        let waiting = self.waiting();
        let Some(size) = waiting.first_chunk::<SIZE_BYTES>() else {
            return Ok(None);
        };
        let size = i32::from_be_bytes(*size);
        let length = match usize::try_from(size) {
            Ok(length) if size <= self.max => length,
            _ => return Err(InvalidFrameSize { size, max: self.max }),
        };

        let end = SIZE_BYTES + length;
        if waiting.len() < end {
            return Ok(None);
        }

        let whole = if self.partial.is_empty() {
            self.chunk.split_to(end)
        } else {
            // Whatever follows the frame in `partial` becomes the new `chunk`.
            let whole = self.partial.split_to(end).freeze();
            self.chunk = self.partial.split().freeze();
            if end > KEPT_BYTES_MAX {
                // The remaining bytes are copied, because a slice of them would keep the large buffer allocated.
                self.chunk = Bytes::copy_from_slice(&self.chunk);
                self.partial = BytesMut::new();
            }
            whole
        };
        Ok(Some(whole))
    }
}

/// A frame without its size prefix.
pub(crate) fn without_prefix(frame: &Bytes) -> Bytes {
    frame.slice(frame.len().min(SIZE_BYTES)..)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bytes(list: &[u8]) -> Bytes {
        Bytes::copy_from_slice(list)
    }

    #[test]
    fn frames_are_reassembled_across_any_chunk_boundaries() {
        let stream = [0, 0, 0, 3, 1, 2, 3, 0, 0, 0, 0, 0, 0, 0, 1, 9, 0, 0];
        for first in 0..stream.len() {
            for second in first..stream.len() {
                let mut splitter = FrameSplitter::new(100);
                let mut frames = Vec::new();
                for piece in [&stream[..first], &stream[first..second], &stream[second..]] {
                    splitter.push(bytes(piece));
                    while let Ok(Some(frame)) = splitter.next_frame() {
                        frames.push(frame.to_vec());
                    }
                }
                assert_eq!(frames, [vec![1, 2, 3], vec![], vec![9]]);
                assert_eq!(splitter.buffered(), 2);
            }
        }
    }

    #[test]
    fn a_frame_within_one_chunk_is_not_copied() {
        let chunk = bytes(&[0, 0, 0, 2, 7, 8]);
        let inside = chunk.as_ptr() as usize + 4;
        let mut splitter = FrameSplitter::new(100);
        splitter.push(chunk);
        let frame = splitter.next_frame().unwrap().unwrap();
        assert_eq!(frame.as_ptr() as usize, inside);
    }

    #[test]
    fn invalid_size_fails_before_the_body_arrives() {
        for size in [-1, 101, i32::MIN, i32::MAX] {
            let mut splitter = FrameSplitter::new(100);
            splitter.push(bytes(&size.to_be_bytes()));
            assert_eq!(splitter.next_frame(), Err(InvalidFrameSize { size, max: 100 }));
            splitter.push(bytes(&[0; 8]));
            assert_eq!(splitter.next_frame(), Err(InvalidFrameSize { size, max: 100 }));
        }
        let mut splitter = FrameSplitter::new(100);
        splitter.push(bytes(&100i32.to_be_bytes()));
        assert_eq!(splitter.next_frame(), Ok(None));
    }
}
