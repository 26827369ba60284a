//! Zstandard (RFC 8878).

use std::io::Read;

use structured_zstd::decoding::{ContentChecksum, StreamingDecoder};
use structured_zstd::encoding::{CompressionLevel, compress_slice_to_vec};

use super::Refused;

/// zstd-jni's maximum window size. Frames that need a larger window are rejected.
const WINDOW_BYTES_MAX: u64 = 1 << 27;

pub(crate) fn compress(level: i32, bytes: &[u8]) -> Vec<u8> {
    compress_slice_to_vec(bytes, CompressionLevel::from_level(level))
}

/// Decodes as a stream, like Kafka. Most producers omit the content size that the one-shot decoder needs for its
/// buffer, and that decoder ignores the window limit.
pub(crate) fn decompress(bytes: &[u8], limit: usize) -> Result<Vec<u8>, Refused> {
    // zstd-jni treats input without frames as an empty stream.
    if bytes.is_empty() {
        return Ok(Vec::new());
    }

    let mut stream = StreamingDecoder::new(bytes);
    stream.decoder.set_content_checksum(ContentChecksum::Verify);
    stream
        .decoder
        .set_max_window_size(WINDOW_BYTES_MAX)
        .map_err(|_| Refused::Corrupt)?;

    let mut out = Vec::with_capacity(bytes.len().min(limit));
    stream
        .take((limit as u64).saturating_add(1))
        .read_to_end(&mut out)
        .map_err(|_| Refused::Corrupt)?;

    if out.len() > limit { Err(Refused::TooLarge) } else { Ok(out) }
}
