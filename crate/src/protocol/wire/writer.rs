//! Builds a frame from one buffer of encoded bytes, interleaved with external slices (record batches) that are not
//! copied.

use bytes::{BufMut, Bytes, BytesMut};

use super::{WireError, WireErrorKind};
use crate::protocol::disk::Slice;

/// Shorter records are copied into the buffer, because an extra slice in a socket write costs more than the copy.
const COPY_BYTES_MAX: usize = 512;

/// The length of a frame's size prefix.
const SIZE_BYTES: usize = 4;

pub(super) struct Writer {
    buffer: BytesMut,
    /// External slices, each with the position in `buffer` at which it is inserted.
    external: Vec<(usize, Slice)>,
    external_bytes: u64,
    pub version: i16,
    pub flexible: bool,
}

impl Writer {
    pub(crate) fn new(version: i16, flexible: bool) -> Writer {
        Writer { buffer: BytesMut::with_capacity(128), external: Vec::new(), external_bytes: 0, version, flexible }
    }

    pub(crate) fn put(&mut self, bytes: &[u8]) {
        self.buffer.put_slice(bytes);
    }

    pub(crate) fn unsigned_varint(&mut self, mut value: u32) {
        while value >= 0x80 {
            self.buffer.put_u8(value as u8 | 0x80);
            value >>= 7;
        }
        self.buffer.put_u8(value as u8);
    }

    /// Appends a slice: by copy if it is short and in memory, otherwise by reference.
    pub(crate) fn put_records(&mut self, slice: &Slice) {
        match slice {
            Slice::Bytes(bytes) if bytes.len() < COPY_BYTES_MAX => self.put(bytes),
            _ => {
                self.external_bytes += slice.size_in_bytes();
                self.external.push((self.buffer.len(), slice.clone()));
            }
        }
    }

    /// The number of bytes written, including external slices.
    pub(crate) fn len(&self) -> u64 {
        self.buffer.len() as u64 + self.external_bytes
    }

    /// Where a tagged field's content begins, for [`Writer::close_tag`].
    pub(crate) fn open_tag(&self) -> TagStart {
        TagStart { buffer: self.buffer.len(), external: self.external.len(), len: self.len() }
    }

    /// Inserts the tag and size before the content written since `start`, now that the size is known.
    pub(crate) fn close_tag(&mut self, start: TagStart, tag: u32) -> Result<(), WireError> {
        let size = length_u32(self.len() - start.len)?;

        // Append the tag and the size, and then rotate them to the front of the field's content.
        let before = self.buffer.len();
        self.unsigned_varint(tag);
        self.unsigned_varint(size);
        let prefix = self.buffer.len() - before;
        self.buffer[start.buffer..].rotate_right(prefix);
        for (position, _) in &mut self.external[start.external..] {
            *position += prefix;
        }
        Ok(())
    }

    /// Reserves space for the size prefix.
    pub(crate) fn open_frame(&mut self) {
        self.put(&[0; SIZE_BYTES]);
    }

    /// Fills in the size prefix and returns the frame's slices in order.
    pub(crate) fn close_frame(mut self) -> Result<Vec<Slice>, WireError> {
        let size = self.len().saturating_sub(SIZE_BYTES as u64);
        let size = i32::try_from(size).map_err(|_| too_large(size))?;
        if let Some(prefix) = self.buffer.first_chunk_mut::<SIZE_BYTES>() {
            *prefix = size.to_be_bytes();
        }

        let mut rest = self.buffer.freeze();
        let mut consumed = 0;
        let mut slices = Vec::with_capacity(self.external.len() * 2 + 1);
        for (position, piece) in self.external {
            let encoded = rest.split_to(position - consumed);
            consumed = position;
            if !encoded.is_empty() {
                slices.push(Slice::Bytes(encoded));
            }
            slices.push(piece);
        }
        if !rest.is_empty() {
            slices.push(Slice::Bytes(rest));
        }
        Ok(slices)
    }

    /// Returns everything written as one buffer, without a size prefix. Fails if it includes a file range.
    pub(crate) fn into_bytes(self) -> Result<Bytes, WireError> {
        if self.external.is_empty() {
            return Ok(self.buffer.freeze());
        }

        let mut all = BytesMut::with_capacity(self.buffer.len());
        let mut consumed = 0;
        for (position, piece) in &self.external {
            all.put_slice(&self.buffer[consumed..*position]);
            consumed = *position;
            match piece {
                Slice::Bytes(bytes) => all.put_slice(bytes),
                Slice::File(_) => return Err(WireError::new(0, WireErrorKind::FileRange)),
            }
        }
        all.put_slice(&self.buffer[consumed..]);
        Ok(all.freeze())
    }
}

/// A position in the frame, see [`Writer::open_tag`].
pub(super) struct TagStart {
    /// The length of the buffer at that point.
    buffer: usize,
    /// The number of external slices at that point.
    external: usize,
    /// [`Writer::len`] at that point.
    len: u64,
}

/// A length that fits Kafka's int32.
pub(super) fn length_u32(length: u64) -> Result<u32, WireError> {
    i32::try_from(length)
        .map(|length| length as u32)
        .map_err(|_| too_large(length))
}

#[cold]
fn too_large(length: u64) -> WireError {
    WireError::new(0, WireErrorKind::TooLarge { length: usize::try_from(length).unwrap_or(usize::MAX) })
}
