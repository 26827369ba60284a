//! Backslash escapes such as `\t` and `\x01`.

use crate::basics::message::{Message, message};

/// A dialect of escapes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Escapes {
    /// `$'…'`.
    AnsiQuotes,
    Printf,
    /// `echo -e`.
    Echo,
    /// The arguments of kcat, such as its format and its delimiters.
    Kcat,
}

/// The escapes of one letter, and at the same index of `VALUES` the byte that each stands for.
const LETTERS: &str = "nrt\\abeEfv'\"?";
const VALUES: &[u8] = b"\n\r\t\\\x07\x08\x1b\x1b\x0c\x0b'\"?";

/// The digits of a numeric escape.
struct Digits {
    /// The index of the first digit in the text after the backslash: 1 in `\x41`, and 0 in `\101`.
    start: usize,
    count_max: usize,
    radix: u32,
}

impl Escapes {
    /// The escapes of one letter. They are a prefix of `LETTERS`.
    fn letters(self) -> &'static str {
        match self {
            Escapes::Kcat => "nrt\\",
            Escapes::Echo => "nrt\\abeEfv",
            Escapes::AnsiQuotes | Escapes::Printf => LETTERS,
        }
    }

    /// The form of the numeric escape that begins with `first`, if the dialect has one.
    fn digits(self, first: char) -> Option<Digits> {
        match (first, self) {
            ('x', _) => Some(Digits { start: 1, count_max: 2, radix: 16 }),
            (_, Escapes::Kcat) => None,
            ('u', _) => Some(Digits { start: 1, count_max: 4, radix: 16 }),
            ('U', _) => Some(Digits { start: 1, count_max: 8, radix: 16 }),
            ('0', Escapes::Echo) => Some(Digits { start: 0, count_max: 4, radix: 8 }),
            ('0'..='7', Escapes::AnsiQuotes | Escapes::Printf) => Some(Digits { start: 0, count_max: 3, radix: 8 }),
            _ => None,
        }
    }

    /// Appends the value of one escape to `bytes`. `text` is all that follows the escape's backslash.
    ///
    /// Returns how many bytes of `text` belong to the escape, or `None` if the console does not support it.
    fn read(self, text: &str, bytes: &mut Vec<u8>) -> Option<usize> {
        let first = text.chars().next().unwrap_or_default();
        if let Some(index) = self.letters().find(first) {
            bytes.push(VALUES[index]);
            return Some(1);
        }

        let is_unsupported = match self {
            Escapes::AnsiQuotes => first == 'c' || text.starts_with("x{"),
            Escapes::Echo => first == 'c',
            Escapes::Printf | Escapes::Kcat => false,
        };
        if is_unsupported {
            return None;
        }

        if let Some(Digits { start, count_max, radix }) = self.digits(first) {
            let digits = text[start..]
                .chars()
                .take(count_max)
                .take_while(|c| c.is_digit(radix));
            let end = start + digits.count();
            if let Ok(number) = u32::from_str_radix(&text[start..end], radix) {
                match first {
                    'u' | 'U' => bytes.extend_from_slice(char::from_u32(number)?.to_string().as_bytes()),
                    _ => bytes.push(number as u8),
                }
                return Some(end);
            }
        }

        // The backslash begins no escape, so it is plain text.
        bytes.push(b'\\');
        Some(0)
    }

    /// Replaces the escapes in a text. A backslash that begins no escape stays.
    ///
    /// Returns `None` for an escape that the console lacks, such as `\c`. That never happens in kcat's dialect.
    pub(crate) fn bytes(self, mut text: &str) -> Option<Vec<u8>> {
        let mut bytes = Vec::new();
        while let Some((before, after)) = text.split_once('\\') {
            bytes.extend_from_slice(before.as_bytes());
            text = &after[self.read(after, &mut bytes)?..];
        }
        bytes.extend_from_slice(text.as_bytes());
        Some(bytes)
    }

    /// Replaces the escapes, and refuses a result that is not UTF-8.
    ///
    /// It also refuses a zero byte in `$'…'`, because an argument cannot contain one.
    pub(super) fn text(self, text: &str) -> Result<String, Message> {
        match self.bytes(text).map(String::from_utf8) {
            Some(Ok(value)) if self != Escapes::AnsiQuotes || !value.contains('\0') => Ok(value),
            _ => Err(super::unsupported(text, message!("sh-use-text"))),
        }
    }
}
