//! Java's `.properties` format (`java.util.Properties.load`), in which Kafka's `server.properties` is written.
//!
//! Parsing returns the entries in file order, with their line numbers.

use std::iter::Peekable;
use std::str::Chars;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Property {
    pub key: String,
    pub value: String,
    /// The first line of the entry, counted from 1.
    pub line: usize,
}

/// A malformed `\u` escape, the only syntax error in this format.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MalformedEscape {
    pub line: usize,
}

impl std::fmt::Display for MalformedEscape {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "line {}: \\u must be followed by four hexadecimal digits; write a backslash as \\\\", self.line)
    }
}

pub(crate) fn parse(text: &str) -> Result<Vec<Property>, MalformedEscape> {
    let text = crate::basics::pasted::with_line_feeds(text);
    logical_lines(&text)
        .map(|(line, text)| parse_entry(line, &text))
        .collect()
}

/// Formats the keys as a file that [`parse`] can read.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn write(keys: &std::collections::BTreeMap<String, String>) -> String {
    keys.iter()
        .map(|(key, value)| format!("{key}={}\n", value.trim().replace('\\', "\\\\")))
        .collect()
}

/// The lines without comments and blanks, with continued lines joined, each with the number of its first line.
fn logical_lines(text: &str) -> impl Iterator<Item = (usize, String)> {
    let mut lines = text.lines().enumerate();
    std::iter::from_fn(move || {
        let (index, first) = lines.by_ref().find(|(_, line)| {
            let line = trim_start(line);
            !line.is_empty() && !line.starts_with(['#', '!'])
        })?;

        let mut joined = trim_start(first).to_owned();
        while ends_in_continuation(&joined) {
            joined.pop();
            match lines.next() {
                Some((_, next)) => joined.push_str(trim_start(next)),
                None => break,
            }
        }
        Some((index + 1, joined))
    })
}

fn trim_start(line: &str) -> &str {
    line.trim_start_matches([' ', '\t', '\x0c'])
}

/// Whether the entry continues on the next line. It takes an odd number of trailing backslashes, because each pair is a
/// literal backslash.
fn ends_in_continuation(line: &str) -> bool {
    line.chars().rev().take_while(|c| *c == '\\').count() % 2 == 1
}

fn parse_entry(line: usize, text: &str) -> Result<Property, MalformedEscape> {
    let mut rest = text.chars().peekable();
    let key = unescape(&mut rest, line, |c| matches!(c, '=' | ':' | ' ' | '\t' | '\x0c'))?;

    // The separator is blanks, with at most one `=` or `:` among them.
    let blank = |c: &char| matches!(c, ' ' | '\t' | '\x0c');
    while rest.next_if(blank).is_some() {}
    rest.next_if(|c| matches!(c, '=' | ':'));
    while rest.next_if(blank).is_some() {}

    let value = unescape(&mut rest, line, |_| false)?;
    Ok(Property { key, value, line })
}

/// Reads up to the first unescaped character for which `is_end` holds, and resolves the escapes.
fn unescape(
    rest: &mut Peekable<Chars<'_>>,
    line: usize,
    is_end: impl Fn(char) -> bool,
) -> Result<String, MalformedEscape> {
    // UTF-16, because two escapes can form a surrogate pair.
    let mut units = Vec::new();
    while let Some(c) = rest.next_if(|c| !is_end(*c)) {
        if c != '\\' {
            units.extend_from_slice(c.encode_utf16(&mut [0; 2]));
            continue;
        }

        match rest.next() {
            Some('t') => units.push(u16::from(b'\t')),
            Some('n') => units.push(u16::from(b'\n')),
            Some('r') => units.push(u16::from(b'\r')),
            Some('f') => units.push(u16::from(b'\x0c')),
            Some('u') => units.push(code_unit(rest).ok_or(MalformedEscape { line })?),
            Some(other) => units.extend_from_slice(other.encode_utf16(&mut [0; 2])),
            None => break,
        }
    }
    Ok(String::from_utf16_lossy(&units))
}

/// Reads the four hexadecimal digits of a `\u` escape.
fn code_unit(rest: &mut Peekable<Chars<'_>>) -> Option<u16> {
    let mut unit = 0;
    for _ in 0..4 {
        let digit = rest.next()?.to_digit(16)?;
        unit = unit * 16 + digit as u16;
    }
    Some(unit)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pairs(text: &str) -> Vec<(String, String)> {
        parse(text)
            .unwrap()
            .into_iter()
            .map(|property| (property.key, property.value))
            .collect()
    }

    #[test]
    fn parses_all_java_entry_forms() {
        let text = "# comment\n! comment too\n\na=1\n b : 2 \nc 3\nd\ne\\ f=4\\t5\nlisteners=PLAINTEXT://:9092,\\\n    CONTROLLER://:9093\npath=C:\\\\x\\u00e9\n";
        let expected = [
            ("a", "1"),
            ("b", "2 "),
            ("c", "3"),
            ("d", ""),
            ("e f", "4\t5"),
            ("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093"),
            ("path", "C:\\xé"),
        ];
        assert_eq!(pairs(text), expected.map(|(key, value)| (key.to_owned(), value.to_owned())));
    }

    #[test]
    fn a_carriage_return_ends_a_line_and_two_escapes_form_a_surrogate_pair() {
        let expected = [("a", "1"), ("b", "\u{1f600}")].map(|(key, value)| (key.to_owned(), value.to_owned()));
        assert_eq!(pairs("#\ra=1\r\nb=\\ud83d\\ude00\r"), expected);
    }

    #[test]
    fn entries_have_line_numbers() {
        let lines: Vec<usize> = parse("#\na=1,\\\n2\n\nb=3")
            .unwrap()
            .iter()
            .map(|property| property.line)
            .collect();
        assert_eq!(lines, [2, 5]);
    }

    #[test]
    fn write_and_parse_round_trip() {
        let keys = std::collections::BTreeMap::from([("log.dirs".to_owned(), "C:\\new\\logs é".to_owned())]);
        assert_eq!(pairs(&write(&keys)), keys.into_iter().collect::<Vec<_>>());
    }

    #[test]
    fn malformed_escape_reports_its_line() {
        assert_eq!(parse("a=1\nb=\\u00g0"), Err(MalformedEscape { line: 2 }));
    }

    #[test]
    fn a_file_that_ends_in_a_continuation_ends_there() {
        assert_eq!(pairs("a=1\\"), [("a".to_owned(), "1".to_owned())]);
    }
}
