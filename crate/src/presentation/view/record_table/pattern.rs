//! What a search looks for in a record's bytes. A text matches in three ways: as text in any ASCII case, as a whole
//! big-endian number (`42`), and as bytes in hex (`0xff01`).

use crate::protocol::record::Record;

/// The bit in which an ASCII letter differs from the same letter in the other case.
const CASE_BIT: u8 = 0x20;

pub(super) struct Pattern {
    /// The text, in lower case.
    text: Vec<u8>,
    is_whole_word: bool,
    /// The bytes that the text stands for, if it is `0x` and hex digits.
    hex: Vec<u8>,
    /// The text as a big-endian `i32`, `i64` and `f64`, as far as it parses as each.
    numbers: Vec<Vec<u8>>,
}

fn from_hex(text: &str) -> Option<Vec<u8>> {
    let digits = text.strip_prefix("0x")?;
    (0..digits.len())
        .step_by(2)
        .map(|at| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok())
        .collect()
}

impl Pattern {
    /// The pattern of a text. An empty text has none, because every record matches it.
    pub(crate) fn new(text: &str, is_whole_word: bool) -> Option<Pattern> {
        if text.is_empty() {
            return None;
        }

        let numbers = [
            text.parse::<i32>().ok().map(|number| number.to_be_bytes().to_vec()),
            text.parse::<i64>().ok().map(|number| number.to_be_bytes().to_vec()),
            text.parse::<f64>().ok().map(|number| number.to_be_bytes().to_vec()),
        ];
        Some(Pattern {
            text: text.as_bytes().to_ascii_lowercase(),
            is_whole_word,
            hex: from_hex(text).unwrap_or_default(),
            numbers: numbers.into_iter().flatten().collect(),
        })
    }

    pub(crate) fn matches(&self, record: &Record<'_>) -> bool {
        let matches_nullable = |bytes: Option<&[u8]>| bytes.is_some_and(|bytes| self.matches_bytes(bytes));
        matches_nullable(record.key)
            || matches_nullable(record.value)
            || record
                .headers()
                .any(|(name, value)| self.matches_bytes(name) || matches_nullable(value))
    }

    fn matches_bytes(&self, bytes: &[u8]) -> bool {
        self.numbers.iter().any(|number| number == bytes)
            || (!self.hex.is_empty() && bytes.windows(self.hex.len()).any(|window| window == self.hex))
            || self.has_text(bytes)
    }

    fn has_text(&self, bytes: &[u8]) -> bool {
        let is_word_byte = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_alphanumeric);
        let first_byte = self.text[0] | CASE_BIT;
        let len = self.text.len();
        // Comparing the first byte is only a fast filter before the full comparison.
        let is_text_at =
            |at: usize| bytes[at] | CASE_BIT == first_byte && bytes[at..at + len].eq_ignore_ascii_case(&self.text);
        // At 0 the subtraction wraps to an index out of range, which counts as a word boundary.
        let is_inside_word = |at: usize| is_word_byte(at.wrapping_sub(1)) || is_word_byte(at + len);

        let mut starts = 0..(bytes.len() + 1).saturating_sub(len);
        starts.any(|at| is_text_at(at) && !(self.is_whole_word && is_inside_word(at)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_found_as_text_as_a_number_and_as_hex() {
        let finds = |text, is_whole_word, bytes: &[u8]| Pattern::new(text, is_whole_word).unwrap().matches_bytes(bytes);
        assert!(finds("Order-1", false, b"{\"id\":\"ORDER-10\"}"));
        assert!(!finds("order-1", true, b"order-10"));
        assert!(finds("order-1", true, b"order-10 order-1"));
        assert!(finds("42", true, &42_i64.to_be_bytes()));
        assert!(finds("0xff01", false, &[0, 0xff, 1]));
        assert!(!finds("0xf", false, &[0xf]));
    }
}
