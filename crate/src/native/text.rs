//! Decodes text from files and pipes whose encoding is unknown, and splits it into lines.

use std::io::{self, BufReader, Read};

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

/// Lines that end in LF, CRLF or CR, as `BufferedReader.readLine` reads them. It does not wait for the byte after a CR.
pub(super) fn lines(reader: impl Read) -> impl Iterator<Item = io::Result<Vec<u8>>> {
    let mut bytes = BufReader::new(reader).bytes().fuse();
    let mut previous = 0;
    std::iter::from_fn(move || {
        let mut line = Vec::new();
        for byte in &mut bytes {
            let byte = match byte {
                Ok(byte) => byte,
                Err(error) => return Some(Err(error)),
            };
            let follows_carriage_return = previous == b'\r';
            previous = byte;

            match byte {
                b'\n' if follows_carriage_return => {}
                b'\r' | b'\n' => return Some(Ok(line)),
                _ => line.push(byte),
            }
        }
        (!line.is_empty()).then_some(Ok(line))
    })
}
