//! Backslash escapes such as `\t` and `\x01`.

use crate::message::{Message, message};

/// Each of these has its own set of escapes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Escapes {
    /// `$'…'`.
    AnsiQuotes,
    Printf,
    /// `echo -e`.
    Echo,
    Kcat,
}

const LETTERS: &str = "nrt\\abeEfv'\"?";
const VALUES: &[u8] = b"\n\r\t\\\x07\x08\x1b\x1b\x0c\x0b'\"?";

impl Escapes {
    /// The escapes of one letter. They are a prefix of `LETTERS`.
    fn letters(self) -> &'static str {
        match self {
            Escapes::Kcat => "nrt\\",
            Escapes::Echo => "nrt\\abeEfv",
            Escapes::AnsiQuotes | Escapes::Printf => LETTERS,
        }
    }

    /// For a numeric escape that begins with `first`: where its digits begin, how many it can have, and their radix.
    fn digits(self, first: char) -> Option<(usize, usize, u32)> {
        match (first, self) {
            ('x', _) => Some((1, 2, 16)),
            (_, Escapes::Kcat) => None,
            ('u', _) => Some((1, 4, 16)),
            ('U', _) => Some((1, 8, 16)),
            ('0', Escapes::Echo) => Some((0, 4, 8)),
            ('0'..='7', Escapes::AnsiQuotes | Escapes::Printf) => Some((0, 3, 8)),
            _ => None,
        }
    }

    /// Appends the value of the escape that `text` begins with, after its backslash, and returns the escape's length.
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

        if let Some((start, digits_max, radix)) = self.digits(first) {
            let end = start
                + text[start..]
                    .chars()
                    .take(digits_max)
                    .take_while(|c| c.is_digit(radix))
                    .count();
            if let Ok(number) = u32::from_str_radix(&text[start..end], radix) {
                match first {
                    'u' | 'U' => bytes.extend_from_slice(char::from_u32(number)?.to_string().as_bytes()),
                    _ => bytes.push(number as u8),
                }
                return Some(end);
            }
        }

        bytes.push(b'\\');
        Some(0)
    }

    /// A backslash that begins no escape stays. `None` for an escape that the console lacks; kcat has no such escape.
    pub fn bytes(self, mut text: &str) -> Option<Vec<u8>> {
        let mut bytes = Vec::new();
        while let Some((before, after)) = text.split_once('\\') {
            bytes.extend_from_slice(before.as_bytes());
            text = &after[self.read(after, &mut bytes)?..];
        }
        bytes.extend_from_slice(text.as_bytes());
        Some(bytes)
    }

    /// The console's arguments, pipes and files hold UTF-8, and no argument can hold a zero byte.
    pub(super) fn text(self, text: &str) -> Result<String, Message> {
        match self.bytes(text).map(String::from_utf8) {
            Some(Ok(value)) if self != Escapes::AnsiQuotes || !value.contains('\0') => Ok(value),
            _ => Err(super::unsupported(text, message!("sh-use-text"))),
        }
    }
}
