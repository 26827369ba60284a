//! Decodes the text of files and pipes, and splits it into lines.

use std::io::{self, BufReader, Read};

use crate::basics::message::message;

/// Decodes UTF-8, or UTF-16 if a byte order mark says so. The error names the first line with other bytes, or with a
/// NUL, of which UTF-16 without that mark is full.
pub(super) fn decode(bytes: &[u8]) -> io::Result<String> {
    decode_except(bytes, |_| false)
}

/// Decodes a properties file as [`decode`] does. Its comments may have any bytes, as they may in Java.
pub(super) fn decode_properties(bytes: &[u8]) -> io::Result<String> {
    decode_except(bytes, |line| line.trim_start().starts_with(['#', '!']))
}

fn decode_except(bytes: &[u8], is_ignored: fn(&str) -> bool) -> io::Result<String> {
    let (text, _encoding, has_errors) = encoding_rs::UTF_8.decode(bytes);
    let is_invalid = |line: &str| {
        line.contains('\0') || (has_errors && line.contains(char::REPLACEMENT_CHARACTER) && !is_ignored(line))
    };
    if let Some(index) = crate::basics::pasted::with_line_feeds(&text)
        .lines()
        .position(is_invalid)
    {
        return Err(io::Error::new(io::ErrorKind::InvalidData, message!("file-invalid-utf8", line = index + 1)));
    }
    Ok(text.into_owned())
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
