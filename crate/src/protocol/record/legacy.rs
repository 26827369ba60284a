//! Recognises the message formats 0 and 1 of Kafka before 0.11, which steplog does not read.

/// The position of the magic byte. The offset, the size and the CRC precede it, and the CRC covers all bytes from here.
const MAGIC_OFFSET: usize = 16;
/// The polynomial of CRC-32, with its bits reversed.
const CRC32_POLYNOMIAL: u32 = 0xedb8_8320;

/// Whether these bytes are one intact message with magic 0 or 1. The zeros of a torn write also have magic 0, but no
/// valid CRC-32.
pub(crate) fn is_legacy_message(bytes: &[u8]) -> bool {
    let Some((header, body @ [0 | 1, ..])) = bytes.split_at_checked(MAGIC_OFFSET) else { return false };
    header.ends_with(&crc32(body).to_be_bytes())
}

fn crc32(bytes: &[u8]) -> u32 {
    let mut crc = u32::MAX;
    for byte in bytes {
        crc ^= u32::from(*byte);
        for _ in 0..8 {
            crc = if crc & 1 == 1 { (crc >> 1) ^ CRC32_POLYNOMIAL } else { crc >> 1 };
        }
    }
    !crc
}
