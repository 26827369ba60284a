//! Snappy in two framings: the chunked format of xerial's snappy-java, which Kafka's Java clients and broker write, and
//! a single raw block, which other clients send and snappy-java also reads.

use snap::raw::{Decoder, Encoder, decompress_len};

use super::{Refused, take, take_slice};

/// snappy-java's `MAGIC_HEADER`, followed by the format version and the minimum compatible version, both 1.
const XERIAL_HEADER: [u8; 16] = [0x82, b'S', b'N', b'A', b'P', b'P', b'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1];
const XERIAL_MAGIC_SIZE: usize = 8;
/// The uncompressed size of a SnappyOutputStream chunk.
const CHUNK_BYTES: usize = 32 * 1024;

pub(crate) fn compress(bytes: &[u8]) -> Vec<u8> {
    let mut out = XERIAL_HEADER.to_vec();
    let mut encoder = Encoder::new();
    for chunk in bytes.chunks(CHUNK_BYTES) {
        let length_at = out.len();
        let start = length_at + 4;
        out.resize(start + snap::raw::max_compress_len(chunk.len()), 0);
        // Cannot fail: a chunk is far below snappy's 4 GiB limit, and the buffer has the worst-case size.
        let compressed = encoder
            .compress(chunk, out.get_mut(start..).unwrap_or_default())
            .unwrap_or(0);
        out.truncate(start + compressed);

        if let Some(length) = out.get_mut(length_at..start) {
            length.copy_from_slice(&(compressed as u32).to_be_bytes());
        }
    }

    out
}

pub(crate) fn decompress(mut bytes: &[u8], limit: usize) -> Result<Vec<u8>, Refused> {
    let mut out = Vec::new();
    let mut decoder = Decoder::new();
    let magic = XERIAL_HEADER.get(..XERIAL_MAGIC_SIZE).unwrap_or_default();
    if !bytes.starts_with(magic) {
        decompress_block(&mut decoder, bytes, &mut out, limit)?;
        return Ok(out);
    }

    while !bytes.is_empty() {
        // Concatenated streams each start with a header.
        if bytes.starts_with(magic) {
            take_slice(&mut bytes, XERIAL_HEADER.len())?;
            continue;
        }

        let length = u32::from_be_bytes(take(&mut bytes)?);
        let chunk = take_slice(&mut bytes, length as usize)?;
        decompress_block(&mut decoder, chunk, &mut out, limit)?;
    }
    Ok(out)
}

/// Decompresses a block and appends it to `out`.
fn decompress_block(decoder: &mut Decoder, block: &[u8], out: &mut Vec<u8>, limit: usize) -> Result<(), Refused> {
    /// The maximum expansion per input byte: a 3-byte element copies at most 64 bytes.
    const RATIO_MAX: usize = 22;
    let declared_size = decompress_len(block).map_err(|_| Refused::Corrupt)?;
    if declared_size > block.len().saturating_mul(RATIO_MAX) {
        return Err(Refused::Corrupt);
    }

    let start = out.len();
    if declared_size > limit.saturating_sub(start) {
        return Err(Refused::TooLarge);
    }

    out.resize(start + declared_size, 0);
    let written = decoder.decompress(block, out.get_mut(start..).unwrap_or_default());
    if written.map_err(|_| Refused::Corrupt)? == declared_size { Ok(()) } else { Err(Refused::Corrupt) }
}
