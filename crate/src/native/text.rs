//! Text from files and pipes whose encoding nobody declared.

/// Decodes UTF-16 if a byte order mark says so, as PowerShell writes it. Otherwise each line is UTF-8 if it is valid, and
/// ISO 8859-1 if not, which is how Java reads properties. Never fails.
pub(super) fn decode(bytes: &[u8]) -> String {
    let utf16 = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        String::from_utf16_lossy(&rest.as_chunks::<2>().0.iter().copied().map(unit).collect::<Vec<_>>())
    };
    match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => {
            let mut text = String::with_capacity(rest.len());
            for line in rest.split_inclusive(|byte| matches!(byte, b'\n' | b'\r')) {
                match std::str::from_utf8(line) {
                    Ok(line) => text.push_str(line),
                    Err(_) => text.extend(line.iter().copied().map(char::from)),
                }
            }
            text
        }
    }
}
