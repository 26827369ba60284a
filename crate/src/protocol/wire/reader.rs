//! A cursor over one frame. Every length is checked against the remaining bytes before any read or allocation.

use bytes::Bytes;

use super::schema::{Field, Type};
use super::{WireError, WireErrorKind};

/// Kafka's limit for every string, compact or not.
pub(super) const STRING_BYTES_MAX: usize = i16::MAX as usize;

/// Reads primitive values of one version from `frame[position..end]`.
pub(super) struct Reader<'a> {
    frame: &'a Bytes,
    pub position: usize,
    end: usize,
    pub version: i16,
    pub flexible: bool,
    /// How many more array elements and tagged fields may be read.
    pub elements_left: usize,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(frame: &'a Bytes, at: usize, version: i16, flexible: bool) -> Reader<'a> {
        let end = frame.len();
        Reader { frame, position: at.min(end), end, version, flexible, elements_left: usize::MAX }
    }

    /// Counts `count` elements against the limit for the message. Fails if that exceeds it.
    pub(crate) fn take_elements(&mut self, count: usize) -> Result<(), WireError> {
        let Some(left) = self.elements_left.checked_sub(count) else {
            // `Display` reports the limit on elements, and not a lack of bytes, if `left` is at least `count`.
            return self.fail(self.position, WireErrorKind::CountTooLarge { count, left: self.left().max(count) });
        };
        self.elements_left = left;
        Ok(())
    }

    pub(crate) fn frame(&self) -> &'a Bytes {
        self.frame
    }

    pub(crate) fn left(&self) -> usize {
        self.end - self.position
    }

    #[cold]
    pub(crate) fn fail<T>(&self, at: usize, kind: WireErrorKind) -> Result<T, WireError> {
        Err(WireError::new(at, kind))
    }

    pub(crate) fn take(&mut self, length: usize) -> Result<&'a [u8], WireError> {
        match self.frame[self.position..self.end].get(..length) {
            Some(bytes) => {
                self.position += length;
                Ok(bytes)
            }
            None => self.fail(self.position, WireErrorKind::TooShort { needed: length, left: self.left() }),
        }
    }

    pub(crate) fn array<const N: usize>(&mut self) -> Result<[u8; N], WireError> {
        match self.frame[self.position..self.end].first_chunk::<N>() {
            Some(bytes) => {
                self.position += N;
                Ok(*bytes)
            }
            None => self.fail(self.position, WireErrorKind::TooShort { needed: N, left: self.left() }),
        }
    }

    /// Reads a varint: seven bits per byte, least significant first. Excess bits in the fifth byte are dropped, as in
    /// Kafka's `ByteUtils`.
    pub(crate) fn unsigned_varint(&mut self) -> Result<u32, WireError> {
        let at = self.position;
        let mut value = 0;
        for shift in [0, 7, 14, 21, 28] {
            let [byte] = self.array()?;
            value |= u32::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Ok(value);
            }
        }
        self.fail(at, WireErrorKind::VarintTooLong)
    }

    /// Reads a length or count in this field's encoding. `None` is null, which in Kafka is any negative length.
    pub(crate) fn length(&mut self, field: &Field, ty: &Type) -> Result<Option<usize>, WireError> {
        let at = self.position;
        let length = if self.flexible && !field.old_encoding {
            // A compact length is stored plus one, so that 0 means null.
            (self.unsigned_varint()? as i32).wrapping_sub(1)
        } else if matches!(ty, Type::String) {
            i32::from(i16::from_be_bytes(self.array()?))
        } else {
            i32::from_be_bytes(self.array()?)
        };

        match usize::try_from(length) {
            Ok(length) => Ok(Some(length)),
            Err(_) if field.may_be_null(self.version) => Ok(None),
            Err(_) => self.fail(at, WireErrorKind::Null),
        }
    }

    /// Like `length`, for an array. Each element takes at least one byte, so the count cannot exceed the bytes left.
    pub(crate) fn count(&mut self, field: &Field, ty: &Type) -> Result<Option<usize>, WireError> {
        let at = self.position;
        let count = self.length(field, ty)?;
        match count {
            Some(count) if count > self.left() => {
                self.fail(at, WireErrorKind::CountTooLarge { count, left: self.left() })
            }
            _ => Ok(count),
        }
    }

    /// `count` for an array, `length` for the rest.
    pub(crate) fn length_or_count(&mut self, field: &Field, ty: &Type) -> Result<Option<usize>, WireError> {
        if matches!(ty, Type::Array(_)) { self.count(field, ty) } else { self.length(field, ty) }
    }

    /// Reads whether a struct is present. A null struct is marked by a negative byte, or by zero in a tagged field.
    pub(crate) fn presence(&mut self, field: &Field) -> Result<bool, WireError> {
        if !field.may_be_null(self.version) {
            return Ok(true);
        }

        let marker = i8::from_be_bytes(self.array()?);
        Ok(if field.is_tagged() { marker > 0 } else { marker >= 0 })
    }

    /// Reads a string of `length` bytes. As in Kafka, invalid UTF-8 is replaced rather than rejected.
    pub(crate) fn text(&mut self, length: usize) -> Result<String, WireError> {
        if length > STRING_BYTES_MAX {
            return self.fail(self.position, WireErrorKind::StringTooLong { length });
        }
        let bytes = self.take(length)?;
        Ok(match std::str::from_utf8(bytes) {
            Ok(text) => text.to_owned(),
            Err(_) => String::from_utf8_lossy(bytes).into_owned(),
        })
    }

    /// Reads `length` bytes as a slice of the frame, without copying.
    pub(crate) fn bytes(&mut self, length: usize) -> Result<Bytes, WireError> {
        let start = self.position;
        self.take(length)?;
        Ok(self.frame.slice(start..self.position))
    }

    /// Reads the tag and size that precede a tagged field.
    pub(crate) fn tag(&mut self) -> Result<(u32, usize), WireError> {
        Ok((self.unsigned_varint()?, self.unsigned_varint()? as usize))
    }

    /// Limits the reader to the `size` bytes of a tagged field. Returns the previous limit for [`Reader::leave_tag`].
    pub(crate) fn enter_tag(&mut self, size: usize) -> Result<usize, WireError> {
        if size > self.left() {
            return self.fail(self.position, WireErrorKind::TooShort { needed: size, left: self.left() });
        }
        Ok(std::mem::replace(&mut self.end, self.position + size))
    }

    /// Restores the limit after a tagged field. Fails if the field was not fully consumed.
    pub(crate) fn leave_tag(&mut self, tag: u32, end: usize) -> Result<(), WireError> {
        if self.left() > 0 {
            return self.fail(self.position, WireErrorKind::TagSize { tag });
        }
        self.end = end;
        Ok(())
    }
}
