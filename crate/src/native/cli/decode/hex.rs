//! Bytes from pasted hexadecimal: plain digits, byte lists and string literals from source code, and dumps with columns.
//!
//! [`parse_plain`] takes every digit as data. [`parse_dump`] expects rows of an offset, groups of bytes, and an optional
//! *text column* that shows the same bytes as ASCII:
//!
//! ```text
//! 00000000: 0012 0003 6162 6364  ....abcd
//! ```
//!
//! The same text can be valid for both, so the caller tries both.

use std::iter::once;

/// The size up to which a `*` line in a dump, which stands for repeats of the previous row, is expanded. This is
/// Kafka's default request limit.
const BYTES_MAX: usize = crate::protocol::wire::frame::FRAME_BYTES_MAX as usize;

/// Parses hexadecimal digits, grouped in any way, or a byte list or string literal. Errors count bytes from 0.
pub(super) fn parse_plain(text: &str) -> Result<Vec<u8>, String> {
    if text.contains("\\x") {
        return parse_string_literal(text);
    }

    // A byte list is inside the last pair of braces or brackets, as in `new byte[] {0x00, (byte) 0xff}`.
    let text = without_comments(text);
    let bracketed = [('{', '}'), ('[', ']')]
        .into_iter()
        .find_map(|(open, close)| text.rsplit_once(open)?.1.split_once(close));
    let list = bracketed
        .map_or(text.as_str(), |(inside, _)| inside)
        .replace("(byte)", "");
    let list = list.trim().trim_matches(['"', '\'']);

    let mut bytes = Vec::new();
    // Plain digits, such as `0012 0003`, have neither separators nor `0x` prefixes.
    if !list.contains([',', ':', '-', 'x', 'X']) {
        push_digits(&mut bytes, list)?;
        return Ok(bytes);
    }

    let is_separator = |c: char| c.is_whitespace() || ",:-".contains(c);
    for item in list.split(is_separator).filter(|item| !item.is_empty()) {
        match item.strip_prefix("0x").or_else(|| item.strip_prefix("0X")) {
            // In source code, a byte may have a single digit, as in `0x5`.
            Some(digit) if digit.len() == 1 => push_digits(&mut bytes, &format!("0{digit}"))?,
            digits => push_digits(&mut bytes, digits.unwrap_or(item))?,
        }
    }
    Ok(bytes)
}

fn push_digits(bytes: &mut Vec<u8>, digits: &str) -> Result<(), String> {
    let mut high = None;
    for digit in digits.chars().filter(|digit| !digit.is_whitespace()) {
        let Some(value) = digit.to_digit(16) else {
            return Err(format!("byte {}: `{}` is not a hexadecimal digit", bytes.len(), digit.escape_debug()));
        };
        match high.take() {
            None => high = Some(value),
            Some(high) => bytes.push((high << 4 | value) as u8),
        }
    }

    if high.is_some() {
        return Err(format!("byte {} has one hexadecimal digit, but needs two", bytes.len()));
    }
    Ok(())
}

/// Removes `/* … */` and `// …` comments.
fn without_comments(text: &str) -> String {
    let mut parts = text.split("/*");
    let first = parts.next().unwrap_or_default();
    let rest = parts.map(|part| part.rsplit_once("*/").map_or("", |(_, after)| after));
    let code: String = once(first).chain(rest).collect();

    code.lines()
        .map(|line| line.split("//").next().unwrap_or_default())
        .collect::<Vec<_>>()
        .join("\n")
}

/// Parses `\x00\x12`, bare or in the string literals of C and Python. In a literal, other characters stand for
/// themselves.
fn parse_string_literal(text: &str) -> Result<Vec<u8>, String> {
    let is_quoted = !text.trim_start().starts_with('\\');
    let mut quote = None;
    let mut bytes = Vec::new();
    let mut rest = text.chars();

    while let Some(c) = rest.next() {
        match c {
            // A literal begins, or ends with the quote that began it.
            '"' | '\'' if is_quoted && quote.is_none() => quote = Some(c),
            '"' | '\'' if quote == Some(c) => quote = None,
            // Source code outside the literals is skipped.
            _ if is_quoted && quote.is_none() => {}
            '\n' | '\r' => {}
            // Outside quotes, blanks between escapes are only separators, as in `\x00 \x12`.
            ' ' | '\t' if !is_quoted && is_escape_or_end(rest.as_str().trim_start()) => {}
            '\\' => match rest.next() {
                Some('x') => push_digits(&mut bytes, &rest.by_ref().take(2).collect::<String>())?,
                Some('n') => bytes.push(b'\n'),
                Some('r') => bytes.push(b'\r'),
                Some('t') => bytes.push(b'\t'),
                Some(c @ ('\\' | '"' | '\'')) => bytes.push(c as u8),
                // A backslash at the end of a line continues the literal on the next line.
                Some('\n' | '\r') => {}
                _ => return Err(format!("byte {}: unsupported escape; write it as \\x and two digits", bytes.len())),
            },
            _ => bytes.extend(c.encode_utf8(&mut [0; 4]).bytes()),
        }
    }
    Ok(bytes)
}

fn is_escape_or_end(text: &str) -> bool {
    text.is_empty() || text.starts_with('\\')
}

/// One line of a dump.
struct Row<'a> {
    line_number: usize,
    offset: &'a str,
    bytes: Vec<u8>,
    /// The previous row was followed by `*`: it repeats up to this offset.
    follows_repeat: bool,
}

/// The bytes of a dump whose lines start with an offset. `None` if the text is not such a dump.
pub(super) fn parse_dump(text: &str) -> Option<Result<Vec<u8>, String>> {
    let lines = (1..)
        .zip(text.lines().map(str::trim))
        .filter(|(_, line)| !line.is_empty());
    // A prompt, or tcpdump's summary of the packet, may come first.
    let mut lines = lines
        .skip_while(|(_, line)| split_offset(line).is_none() && parse_plain(line).is_err())
        .peekable();

    let first_row = split_offset(lines.peek()?.1)?;
    let is_swapped = match DumpFormat::of(&first_row)? {
        DumpFormat::Bytes => false,
        DumpFormat::SwappedWords => true,
        DumpFormat::OctalWords => return Some(Err("this is an octal dump; use `od -A x -t x1`".to_owned())),
    };
    let rows = match parse_rows(lines, is_swapped) {
        Ok(rows) => rows,
        Err(error) => return Some(Err(error)),
    };

    // In a single line such as `0012 00 03`, no later row confirms that `0012` is an offset. Unless it is zero or has
    // a colon, it is more likely the first field of the frame.
    let is_offset_doubtful = rows.len() == 1 && !first_row.has_colon && first_row.offset.contains(|digit| digit != '0');
    if is_offset_doubtful && parse_plain(first_row.rest).is_ok() {
        return None;
    }

    // The offsets may be hexadecimal, octal or decimal. If none of these fits, the error is the hexadecimal one.
    let bytes = join(&rows, 16, is_swapped).or_else(|hex_error| {
        join(&rows, 8, is_swapped)
            .or_else(|_| join(&rows, 10, is_swapped))
            .map_err(|_| hex_error)
    });
    Some(bytes)
}

/// How a dump prints its bytes.
enum DumpFormat {
    /// In their order, as xxd, tcpdump, Wireshark and `hexdump -C` do.
    Bytes,
    /// As little-endian words, as `od -x` and plain `hexdump` do: the bytes 00 12 appear as `0000000 1200`.
    SwappedWords,
    /// As words of six octal digits, as plain `od` does: `0000000 011000`.
    OctalWords,
}

impl DumpFormat {
    /// Recognizes the format by a dump's first row. `None` if no known tool prints such a row.
    fn of(row: &OffsetLine<'_>) -> Option<DumpFormat> {
        let group_digits = row.rest.split_whitespace().next()?.len();
        // xxd and tcpdump put a colon after the offset.
        if row.has_colon {
            return Some(DumpFormat::Bytes);
        }

        match group_digits {
            2 => Some(DumpFormat::Bytes),
            4 if matches!(row.offset.len(), 6 | 7) => Some(DumpFormat::SwappedWords),
            6 if row.offset == "0000000" => Some(DumpFormat::OctalWords),
            _ => None,
        }
    }
}

/// Parses the numbered lines of a dump. `is_swapped` says that the format is [`DumpFormat::SwappedWords`].
fn parse_rows<'a>(lines: impl Iterator<Item = (usize, &'a str)>, is_swapped: bool) -> Result<Vec<Row<'a>>, String> {
    let mut rows = Vec::new();
    let mut follows_repeat = false;
    for (line_number, line) in lines {
        if line == "*" {
            follows_repeat = true;
        } else if let Some(OffsetLine { offset, rest, .. }) = split_offset(line) {
            let Some(bytes) = row_bytes(rest, is_swapped) else {
                return Err(format!("line {line_number}: expected hexadecimal bytes after the offset"));
            };
            rows.push(Row { line_number, offset, bytes, follows_repeat });
            follows_repeat = false;
        } else if !is_tcpdump_remark(line) {
            return Err(format!("line {line_number}: expected an offset at the start of the line"));
        }
    }
    Ok(rows)
}

/// Whether the line is tcpdump's summary of a packet, or its statistics at the end.
fn is_tcpdump_remark(line: &str) -> bool {
    line.contains(" > ") || line.contains(" packet")
}

/// A line that starts with an offset, such as `0x0010:  0012 0003`.
struct OffsetLine<'a> {
    /// The digits of the offset.
    offset: &'a str,
    has_colon: bool,
    rest: &'a str,
}

fn split_offset(line: &str) -> Option<OffsetLine<'_>> {
    let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let (offset, has_colon) = match first.strip_suffix(':') {
        Some(number) => (number.strip_prefix("0x").unwrap_or(number), true),
        None => (first, false),
    };

    let is_offset = (4..=16).contains(&offset.len()) && is_hex(offset);
    is_offset.then_some(OffsetLine { offset, has_colon, rest })
}

fn is_hex(word: &str) -> bool {
    word.bytes().all(|digit| digit.is_ascii_hexdigit())
}

/// The bytes of a row without its text column, which can itself look like hexadecimal. For example, `6162 6364  abcd`
/// has four bytes. Returns `None` if the row contains something that is neither bytes nor a text column.
fn row_bytes(mut rest: &str, is_swapped: bool) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    loop {
        let next = rest.trim_start();
        let has_gap = rest.len() - next.len() > 1 || rest.starts_with('\t');
        let (word, after) = next.split_at(next.find(char::is_whitespace).unwrap_or(next.len()));
        let is_group = word.len().is_multiple_of(2) && is_hex(word);

        // The row ends where the rest of it, after a gap, shows the bytes so far as text.
        let column = text_column(next);
        if next.is_empty() || (has_gap && column == printable(&bytes)) {
            return Some(bytes);
        }

        // The next word is not hexadecimal, so it must begin a text column, which has at most one character per byte.
        if !is_group {
            let fits_text_column = has_gap && column.chars().count() <= bytes.len();
            return fits_text_column.then_some(bytes);
        }

        let start = bytes.len();
        push_digits(&mut bytes, word).ok()?;
        if is_swapped {
            bytes[start..].reverse();
        }
        rest = after;
    }
}

/// A row's text column without the delimiters of hexdump and od, and without spaces, which Wireshark also uses as
/// padding.
fn text_column(text: &str) -> String {
    let inside = |(open, close): (char, char)| text.strip_prefix(open)?.strip_suffix(close);
    [('|', '|'), ('>', '<')]
        .into_iter()
        .find_map(inside)
        .unwrap_or(text)
        .replace(' ', "")
}

/// How a text column shows these bytes, without spaces.
fn printable(bytes: &[u8]) -> String {
    let shown = bytes.iter().filter(|byte| **byte != b' ');
    shown
        .map(|byte| if byte.is_ascii_graphic() { char::from(*byte) } else { '.' })
        .collect()
}

/// Joins the rows, checking that their offsets, read in `radix`, count the bytes before them.
fn join(rows: &[Row<'_>], radix: u32, is_swapped: bool) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let mut previous: &[u8] = &[];
    let mut first_offset = None;
    for row in rows {
        let mismatch =
            || format!("line {}: the offset {} does not match the bytes before it", row.line_number, row.offset);
        let offset = usize::from_str_radix(row.offset, radix).map_err(|_| mismatch())?;
        // The dump may start at any offset, so positions count from the offset of its first row.
        let start = *first_offset.get_or_insert(offset);
        let position = offset.checked_sub(start).ok_or_else(mismatch)?;

        if position == 0 && !bytes.is_empty() {
            return Err(format!("line {}: a second packet starts here; decode one at a time", row.line_number));
        }

        // A `*` line stands for copies of the previous row, up to the position of this row.
        while row.follows_repeat && !previous.is_empty() && bytes.len() < position && position <= BYTES_MAX {
            bytes.extend_from_slice(previous);
        }

        // A dump of 2-byte words pads an odd number of bytes with one more. Its last row has only an offset, which is
        // the true length, so the padding is removed there.
        if is_swapped && row.bytes.is_empty() && bytes.len().checked_sub(1) == Some(position) {
            bytes.pop();
        }

        if bytes.len() != position {
            return Err(mismatch());
        }
        bytes.extend_from_slice(&row.bytes);
        previous = &row.bytes;
    }
    Ok(bytes)
}
