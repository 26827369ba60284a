//! Recognises the message formats 0 and 1 of Kafka before 0.11, which steplog does not read.

/// Offset, size and CRC precede the bytes that the CRC covers.
const MAGIC_OFFSET: usize = 16;

/// Whether these bytes are one intact message with magic 0 or 1. The zeros of a torn write also have magic 0, but no
/// valid CRC-32.
pub(crate) fn is_legacy_message(bytes: &[u8]) -> bool {
    let Some((header, body @ [0 | 1, ..])) = bytes.split_at_checked(MAGIC_OFFSET) else { return false };
    let step = |crc: u32, _| (crc >> 1) ^ if crc & 1 == 1 { 0xedb8_8320 } else { 0 };
    let crc = !body
        .iter()
        .fold(u32::MAX, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), step));
    header.ends_with(&crc.to_be_bytes())
}
