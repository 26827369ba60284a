//! Kafka's compression codecs (`org.apache.kafka.common.compress`).
//!
//! Decompression never returns more than its limit and never panics. Native builds link this module. The page loads it
//! on demand as a second wasm (`crate/codecs`), since most experiments use no codec. Both produce the same bytes, so a
//! trace does not depend on the run mode.

mod codec;
mod gzip;
mod lz4;
mod lz4_high;
mod snappy;
mod zstd;

pub use self::codec::{Codec, Refused};

/// Compresses `bytes`. A level outside the codec's range is clamped.
pub fn compress(codec: Codec, level: i32, bytes: &[u8]) -> Vec<u8> {
    match codec {
        Codec::Gzip => gzip::compress(level, bytes),
        Codec::Snappy => snappy::compress(bytes),
        Codec::Lz4 => lz4::compress(level, bytes),
        Codec::Zstd => zstd::compress(level, bytes),
    }
}

/// Decompresses `bytes` to at most `limit` bytes. Memory grows as needed; a declared size alone is never trusted.
pub fn decompress(codec: Codec, bytes: &[u8], limit: usize) -> Result<Vec<u8>, Refused> {
    match codec {
        Codec::Gzip => gzip::decompress(bytes, limit),
        Codec::Snappy => snappy::decompress(bytes, limit),
        Codec::Lz4 => lz4::decompress(bytes, limit),
        Codec::Zstd => zstd::decompress(bytes, limit),
    }
}

/// Takes `N` bytes from the front.
fn take<const N: usize>(bytes: &mut &[u8]) -> Result<[u8; N], Refused> {
    let (front, rest) = bytes.split_first_chunk::<N>().ok_or(Refused::Corrupt)?;
    *bytes = rest;
    Ok(*front)
}

/// Takes `length` bytes from the front.
fn take_slice<'a>(bytes: &mut &'a [u8], length: usize) -> Result<&'a [u8], Refused> {
    let (front, rest) = bytes.split_at_checked(length).ok_or(Refused::Corrupt)?;
    *bytes = rest;
    Ok(front)
}
