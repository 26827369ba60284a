//! The structure that targets give to the fuzzer's bytes.

use steplog::record::{LOG_OVERHEAD, RECORD_BATCH_OVERHEAD};

/// Separates the parts of an input. Unlike a length prefix, it survives a mutation that inserts or removes bytes.
pub const SEPARATOR: &str = "\n----\n";

pub fn parts(input: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut rest = Some(input);
    std::iter::from_fn(move || {
        let bytes = rest?;
        let is_separator = |at: &usize| bytes[*at] == b'\n' && bytes[*at..].starts_with(SEPARATOR.as_bytes());
        let end = (0..bytes.len()).find(is_separator);
        rest = end.map(|end| &bytes[end + SEPARATOR.len()..]);
        Some(&bytes[..end.unwrap_or(bytes.len())])
    })
}

/// A seed: a byte that selects what the target does, and the parts.
pub fn join<T: AsRef<[u8]>>(mode: u8, parts: impl IntoIterator<Item = T>) -> Vec<u8> {
    let parts: Vec<Vec<u8>> = parts.into_iter().map(|part| part.as_ref().to_vec()).collect();
    [vec![mode], parts.join(SEPARATOR.as_bytes())].concat()
}

/// Whether the input is also simulated. That takes a hundred times as long as parsing it, so only some are.
pub fn is_sampled(input: &[u8]) -> bool {
    crc32c::crc32c(input).is_multiple_of(16)
}

/// Appends line breaks to a seed until it is sampled.
pub fn sampled(mut seed: Vec<u8>) -> Vec<u8> {
    while !is_sampled(&seed) {
        seed.push(b'\n');
    }
    seed
}

pub fn bit(byte: u8, index: u8) -> bool {
    (byte >> index) & 1 == 1
}

/// Repairs the checksum of each whole batch, so that mutations reach the code behind the check.
pub fn repair_checksums(mut bytes: &mut [u8]) {
    while let Some(length) = bytes
        .get(8..)
        .and_then(|rest| rest.first_chunk().copied())
        .map(u32::from_be_bytes)
        && let Some((batch, rest)) = bytes.split_at_mut_checked(LOG_OVERHEAD + length as usize)
    {
        match batch.get(16) {
            Some(2) if batch.len() >= RECORD_BATCH_OVERHEAD => {
                let crc = crc32c::crc32c(&batch[21..]);
                batch[17..21].copy_from_slice(&crc.to_be_bytes());
            }
            // The message formats from before Kafka 0.11.
            Some(0 | 1) => {
                let crc = crc32fast::hash(&batch[16..]);
                batch[12..16].copy_from_slice(&crc.to_be_bytes());
            }
            _ => {}
        }
        bytes = rest;
    }
}

pub fn words(text: &str) -> impl Iterator<Item = String> {
    text.split_whitespace().map(str::to_owned)
}

/// Numbers at the limits of their types, as text.
pub fn extreme_numbers() -> impl Iterator<Item = String> {
    words("-1 32767 2147483647 -2147483648 4294967295 9223372036854775807 -9223372036854775808 18446744073709551615")
}

/// The words, and numbers at the limits of their types as big-endian integers and as varints.
pub fn with_extreme_integers(words: impl IntoIterator<Item = String>) -> Vec<Vec<u8>> {
    let longs = [i64::MAX, i64::MIN, -1].map(|number| number.to_be_bytes().to_vec());
    let ints = [i32::MAX, i32::MIN, -1].map(|number| number.to_be_bytes().to_vec());
    let others =
        [&b"\x7f\xff"[..], b"\xfe\xff\xff\xff\x0f", b"\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x01"].map(Vec::from);
    words
        .into_iter()
        .map(String::into_bytes)
        .chain(longs)
        .chain(ints)
        .chain(others)
        .collect()
}
