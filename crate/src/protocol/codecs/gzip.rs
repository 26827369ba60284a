//! gzip (RFC 1952), compatible with java.util.zip: writes GZIPOutputStream's header and reads any number of members.

use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress as inflate, inflate_flags};

use super::{Refused, take, take_slice};

/// No file name, no modification time, and OS "unknown", as written by JDK 16 and later.
const HEADER: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff];
const MAGIC_AND_METHOD: [u8; 3] = [0x1f, 0x8b, 8];
/// zlib's default level, selected by −1.
const DEFAULT_LEVEL: u8 = 6;

// The bits of a header's flags.
const HEADER_CRC: u8 = 2;
const EXTRA: u8 = 4;
const NAME: u8 = 8;
const COMMENT: u8 = 16;

pub(crate) fn compress(level: i32, bytes: &[u8]) -> Vec<u8> {
    let level = u8::try_from(level).map_or(DEFAULT_LEVEL, |level| level.clamp(1, 9));
    let deflated = miniz_oxide::deflate::compress_to_vec(bytes, level);

    let mut out = Vec::with_capacity(HEADER.len() + deflated.len() + 8);
    out.extend_from_slice(&HEADER);
    out.extend_from_slice(&deflated);
    out.extend_from_slice(&crc32fast::hash(bytes).to_le_bytes());
    out.extend_from_slice(&(bytes.len() as u32).to_le_bytes());
    out
}

pub(crate) fn decompress(mut bytes: &[u8], limit: usize) -> Result<Vec<u8>, Refused> {
    let mut out = Vec::new();
    loop {
        skip_header(&mut bytes)?;
        let start = out.len();
        inflate_member(&mut bytes, &mut out, limit)?;

        let member = out.get(start..).unwrap_or_default();
        let crc = u32::from_le_bytes(take(&mut bytes)?);
        let size = u32::from_le_bytes(take(&mut bytes)?);
        if crc != crc32fast::hash(member) || size != member.len() as u32 {
            return Err(Refused::Corrupt);
        }

        // Like GZIPInputStream, ignore trailing bytes that do not start another member.
        if !bytes.starts_with(&MAGIC_AND_METHOD) {
            return Ok(out);
        }
    }
}

/// Checks a member's header, and advances `bytes` past it and its optional fields.
fn skip_header(bytes: &mut &[u8]) -> Result<(), Refused> {
    let whole = *bytes;
    let [first, second, method, flags, ..] = take::<10>(bytes)?;
    if [first, second, method] != MAGIC_AND_METHOD {
        return Err(Refused::Corrupt);
    }

    if flags & EXTRA != 0 {
        let length = u16::from_le_bytes(take(bytes)?);
        take_slice(bytes, length.into())?;
    }
    // The file name and the comment each end with a zero byte.
    for text_flag in [NAME, COMMENT] {
        if flags & text_flag != 0 {
            let end = bytes.iter().position(|byte| *byte == 0).ok_or(Refused::Corrupt)?;
            take_slice(bytes, end + 1)?;
        }
    }

    if flags & HEADER_CRC != 0 {
        let header = whole.get(..whole.len() - bytes.len()).unwrap_or_default();
        if u16::from_le_bytes(take(bytes)?) != crc32fast::hash(header) as u16 {
            return Err(Refused::Corrupt);
        }
    }

    Ok(())
}

/// Decompresses one member and appends it to `out`.
fn inflate_member(bytes: &mut &[u8], out: &mut Vec<u8>, limit: usize) -> Result<(), Refused> {
    let mut state = Box::<DecompressorOxide>::default();
    let start = out.len();
    // The end of the output so far. `out` is longer, by the room that the decompressor may write into.
    let mut length = start;
    loop {
        if length == out.len() {
            // The decompressed size is unknown, so the buffer grows fourfold, starting from the size of the input.
            let wanted = out.len().max(bytes.len()).saturating_mul(4).max(1024);
            // Allow one byte over the limit, to distinguish output of exactly `limit` bytes from larger output.
            let allowed = limit.saturating_add(1);
            out.resize(wanted.min(allowed).max(length), 0);
        }

        let window = out.get_mut(start..).unwrap_or_default();
        let flags = inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
        let (status, read, written) = inflate(&mut state, bytes, window, length - start, flags);
        *bytes = bytes.get(read..).unwrap_or_default();
        length += written;

        if length > limit {
            return Err(Refused::TooLarge);
        }
        match status {
            TINFLStatus::Done => break,
            // The buffer is full, so the next iteration grows it.
            TINFLStatus::HasMoreOutput if length == out.len() => {}
            TINFLStatus::FailedCannotMakeProgress => return Err(Refused::Truncated),
            _ => return Err(Refused::Corrupt),
        }
    }
    out.truncate(length);
    Ok(())
}
