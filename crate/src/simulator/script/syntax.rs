//! The tokens that programs and expressions share: words, strings, durations, and errors with positions.
//!
//! There is no separate lexer. A parser moves a [`Cursor`] along a line, and looks ahead with a clone of it.
//!
//! Scripts are also typed with Chinese input methods, so full-width punctuation counts as its ASCII form.
//! [`half_width`] makes that conversion.

use crate::basics::message::{Argument, Message, message};
use crate::basics::pasted::half_width;
use crate::protocol::node::Duration;

/// An error in a program or an expression. Lines and columns count from 1.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ParseError {
    pub line: u32,
    pub column: u32,
    /// What is wrong, and how to fix it.
    pub message: Message,
}

impl Argument for ParseError {
    fn to_message(&self) -> Message {
        message!("syntax-position", line = self.line, column = self.column, message = self.message)
    }
}

impl std::fmt::Display for ParseError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        std::fmt::Display::fmt(&self.to_message(), f)
    }
}

/// Each unit of a duration, in microseconds.
const UNITS: [(&str, u128); 5] =
    [("us", 1), ("ms", 1_000), ("s", 1_000_000), ("min", 60_000_000), ("h", 3_600_000_000)];

/// Parses a duration, such as `20 ms`, `6.5s` or `2 min`. It must be a whole number of microseconds.
pub(crate) fn duration(text: &str) -> Option<Duration> {
    let mut cursor = Cursor::new(1, text);
    let duration = cursor.duration()?;
    cursor.is_at_end().then_some(duration)
}

/// The text between two quotes, as written.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Quoted<'a> {
    pub text: &'a str,
    /// Whether a backslash in the text starts an escape. It always does in backquotes, and never in single quotes.
    ///
    /// In double quotes, it does only if the text contains a `\"`. Release 0.1.0 had no escapes, so this keeps the
    /// literal backslashes in its files.
    pub has_escapes: bool,
}

impl Quoted<'_> {
    fn unescaped(self) -> String {
        let mut value = String::new();
        let mut rest = self.text;
        while let Some((c, after)) = self.next_character(rest) {
            value.push(c);
            rest = after;
        }
        value
    }

    /// The first character of `rest`, a part of this string, and what follows it. A backslash that does not start an
    /// escape is an ordinary character.
    pub(crate) fn next_character(self, rest: &str) -> Option<(char, &str)> {
        let mut characters = rest.chars();
        let first = characters.next()?;
        let after = characters.as_str();
        if first != '\\' || !self.has_escapes {
            return Some((first, after));
        }

        let escaped = match characters.next() {
            Some(c @ ('"' | '`' | '\\' | '{' | '}' | '”')) => Some((c, characters.as_str())),
            Some('n') => Some(('\n', characters.as_str())),
            Some('r') => Some(('\r', characters.as_str())),
            Some('t') => Some(('\t', characters.as_str())),
            Some('u') => unicode_escape(characters.as_str()),
            _ => None,
        };
        escaped.or(Some((first, after)))
    }
}

/// The character that the first four hexadecimal digits of `text` stand for, and the text after them.
fn unicode_escape(text: &str) -> Option<(char, &str)> {
    let (digits, after) = text.split_at_checked(4)?;
    let code = u32::from_str_radix(digits, 16).ok()?;
    Some((char::from_u32(code)?, after))
}

/// Whether a backslash can escape a closing quote.
#[derive(Clone, Copy, PartialEq)]
enum Backslash {
    /// The string ends at the first closing quote, as in release 0.1.0.
    Literal,
    /// A quote after a backslash does not end the string.
    Escapes,
}

/// The string that `text` starts with and the text after it. `None` if there is no opening or no closing quote.
///
/// A `\"` is normally an escaped quote. But release 0.1.0 had no escapes, and accepted `"C:\dir\"`. So if the rest of
/// the line makes no sense with the escape, the quote after the backslash ends the string.
pub(crate) fn split_string(text: &str) -> Option<(Quoted<'_>, &str)> {
    let (literal, after_literal) = split_at_closing_quote(text, Backslash::Literal)?;
    let Some((escaped, after_escaped)) = split_at_closing_quote(text, Backslash::Escapes) else {
        return Some((literal, after_literal));
    };

    let ends_at_same_quote = after_escaped.len() == after_literal.len();
    if ends_at_same_quote || can_follow_string(after_escaped) {
        Some((escaped, after_escaped))
    } else {
        Some((literal, after_literal))
    }
}

/// Whether `rest` makes sense after a closing quote: no word follows directly, and no later string is unclosed.
fn can_follow_string(rest: &str) -> bool {
    !rest.starts_with(is_identifier) && closes_its_strings(rest)
}

/// Whether every string before a comment has a closing quote.
fn closes_its_strings(mut text: &str) -> bool {
    loop {
        text = text.trim_start_matches(|c| !is_quote(c) && half_width(c) != '#');
        match split_at_closing_quote(text, Backslash::Escapes) {
            Some((_, after)) => text = after,
            None => return !text.starts_with(is_quote),
        }
    }
}

/// Splits `text` as [`split_string`] does, with a fixed reading of backslashes.
fn split_at_closing_quote(text: &str, backslash: Backslash) -> Option<(Quoted<'_>, &str)> {
    let opening = text.chars().next().filter(|c| is_quote(*c))?;
    let inside = &text[opening.len_utf8()..];
    let is_single_quoted = half_width(opening) == '\'';
    let is_backquoted = half_width(opening) == '`';
    let skips_escapes = backslash == Backslash::Escapes && !is_single_quoted;
    // A string that opens with an ASCII quote ends only at the same quote, so it can contain full-width ones.
    let closes = |c: char| if opening.is_ascii() { c == opening } else { half_width(c) == half_width(opening) };

    let mut characters = inside.char_indices();
    while let Some((at, c)) = characters.next() {
        if closes(c) {
            let text = &inside[..at];
            // A closing quote can be inside the text only if a backslash has escaped it.
            let has_escaped_quote = text.contains(closes);
            let has_escapes = skips_escapes && (is_backquoted || has_escaped_quote);
            return Some((Quoted { text, has_escapes }, &inside[at + c.len_utf8()..]));
        }
        if c == '\\' && skips_escapes {
            characters.next();
        }
    }
    None
}

fn is_quote(c: char) -> bool {
    matches!(half_width(c), '"' | '\'' | '`')
}

/// The characters of `text` that are outside strings, with their byte offsets.
pub(crate) fn outside_strings(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut rest = text;
    std::iter::from_fn(move || {
        while rest.starts_with(is_quote) {
            (_, rest) = split_string(rest)?;
        }
        let at = text.len() - rest.len();
        let c = rest.chars().next()?;
        rest = &rest[c.len_utf8()..];
        Some((at, c))
    })
}

/// One line (or one expression), read word by word.
#[derive(Debug, Clone)]
pub(crate) struct Cursor<'a> {
    pub line: u32,
    text: &'a str,
    /// The byte offset in `text` of the first character that has not been taken.
    at: usize,
    /// The warnings about what has been taken so far.
    pub(crate) warnings: Vec<ParseError>,
}

impl<'a> Cursor<'a> {
    pub(crate) fn new(line: u32, text: &'a str) -> Cursor<'a> {
        Cursor { line, text, at: 0, warnings: Vec::new() }
    }

    pub(crate) fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    pub(crate) fn skip_spaces(&mut self) {
        self.at += self.rest().len() - self.rest().trim_start().len();
    }

    /// Takes `token` if it comes next, in ASCII or full-width characters.
    pub(crate) fn take(&mut self, token: &str) -> bool {
        self.skip_spaces();
        let mut rest = self.rest().chars();
        let found = token
            .chars()
            .all(|wanted| rest.next().is_some_and(|c| c == wanted || half_width(c) == wanted));
        if found {
            self.at = self.text.len() - rest.as_str().len();
        }
        found
    }

    /// Takes the next word if it equals `word`. A longer word that begins with `word` is not taken.
    pub(crate) fn take_word(&mut self, word: &str) -> bool {
        let mut ahead = self.clone();
        let found = ahead.run(is_identifier) == word;
        if found {
            *self = ahead;
        }
        found
    }

    /// Skips spaces, and takes the longest run of characters that fit. It may be empty.
    pub(crate) fn run(&mut self, fits: fn(char) -> bool) -> &'a str {
        self.skip_spaces();
        let rest = self.rest();
        let run = &rest[..rest.find(|c| !fits(c)).unwrap_or(rest.len())];
        self.at += run.len();
        run
    }

    /// Takes a string if a quote comes next, without resolving its escapes.
    pub(crate) fn raw_string(&mut self) -> Result<Option<Quoted<'a>>, ParseError> {
        self.skip_spaces();
        if !self.rest().starts_with(is_quote) {
            return Ok(None);
        }

        let Some((quoted, after)) = split_string(self.rest()) else {
            return Err(self.parse_error_at(self.at, message!("syntax-unclosed-string")));
        };
        // Detects unescaped JSON. In `"{"id": 1}"`, the string is only `{`, and the word `id` follows it directly.
        if quoted.text.ends_with(['{', '[']) && after.starts_with(is_identifier) {
            let message = message!("syntax-quoted-json");
            let closing_quote = self.text.len() - after.len() - 1;
            return Err(self.parse_error_at(closing_quote, message));
        }

        self.at = self.text.len() - after.len();
        Ok(Some(quoted))
    }

    /// Takes a string if a quote comes next.
    pub(crate) fn string(&mut self) -> Result<Option<String>, ParseError> {
        Ok(self.raw_string()?.map(Quoted::unescaped))
    }

    /// Takes a string, or else the longest run of characters that fit.
    pub(crate) fn string_or_run(&mut self, fits: fn(char) -> bool) -> Result<String, ParseError> {
        Ok(self.string()?.unwrap_or_else(|| self.run(fits).to_string()))
    }

    /// Takes a JSON object or array if one comes next. A placeholder such as `{i}` does not count as an object.
    pub(crate) fn json(&mut self) -> Result<Option<&'a str>, ParseError> {
        self.skip_spaces();
        let rest = self.rest();
        let inside = rest.strip_prefix('{').map(str::trim_start);
        let is_object = inside.is_some_and(|inside| inside.is_empty() || inside.starts_with(['"', '}']));
        if !is_object && !rest.starts_with('[') {
            return Ok(None);
        }

        let mut depth = 0;
        for (at, c) in outside_strings(rest) {
            match c {
                '{' | '[' => depth += 1,
                '}' | ']' => depth -= 1,
                _ => {}
            }
            if depth == 0 {
                self.at += at + 1;
                return Ok(Some(&rest[..=at]));
            }
        }
        Err(self.parse_error_at(self.at, message!("syntax-unclosed-json")))
    }

    /// Takes a duration if one comes next.
    pub(crate) fn duration(&mut self) -> Option<Duration> {
        let mut ahead = self.clone();
        let number = ahead.run(|c| c.is_ascii_digit() || c == '.');
        let unit = ahead.run(is_word);
        let (_, unit_us) = UNITS.iter().find(|(name, _)| *name == unit)?;

        // The arithmetic uses integers, so that nothing is rounded: `6.5` becomes 65, with a scale of 10.
        let (whole, fraction) = number.split_once('.').unwrap_or((number, "0"));
        let scale = 10_u128.checked_pow(u32::try_from(fraction.len()).ok()?)?;
        let whole: u128 = whole.parse().ok()?;
        let scaled = whole.checked_mul(scale)?.checked_add(fraction.parse().ok()?)?;
        let scaled_us = scaled.checked_mul(*unit_us)?;
        if !scaled_us.is_multiple_of(scale) {
            return None;
        }
        let duration = Duration(u64::try_from(scaled_us / scale).ok()?);

        *self = ahead;
        Some(duration)
    }

    /// Removes `last` from the end of the line, if it is there.
    pub(crate) fn strip_suffix(&mut self, last: char) -> bool {
        let Some(before) = self.rest().strip_suffix(|c| half_width(c) == last) else { return false };
        self.text = &self.text[..self.at + before.len()];
        true
    }

    pub(crate) fn is_at_end(&mut self) -> bool {
        self.skip_spaces();
        self.rest().is_empty()
    }

    /// An error at the next token. If that token is punctuation outside ASCII, which may look like ASCII, the message
    /// names its code point.
    pub(crate) fn parse_error(&mut self, mut message: Message) -> ParseError {
        self.skip_spaces();
        if let Some(c) = self.rest().chars().next()
            && !c.is_ascii()
            && !is_identifier(c)
        {
            let code = format!("U+{:04X}", c as u32);
            message = message!("syntax-found-character", message, found = c, code);
        }
        self.parse_error_at(self.at, message)
    }

    /// An error at an earlier position, from [`Cursor::place`].
    pub(crate) fn parse_error_at(&self, place: usize, message: Message) -> ParseError {
        let before = self.text.get(..place).unwrap_or(self.text);
        ParseError { line: self.line, column: before.chars().count() as u32 + 1, message }
    }

    /// Skips spaces, and returns the byte offset of the next token.
    pub(crate) fn place(&mut self) -> usize {
        self.skip_spaces();
        self.at
    }
}

pub(crate) fn is_word(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// Characters of Kafka's topic names and client ids.
pub(crate) fn is_name(c: char) -> bool {
    is_word(c) || c == '.' || c == '-'
}

/// Whether a character can be part of a label, a counter or a table's name. Those are the characters of a word, and all
/// characters outside ASCII except spaces and punctuation.
pub(crate) fn is_identifier(c: char) -> bool {
    // The ranges are Latin-1, general, CJK and full-width punctuation.
    let is_punctuation = matches!(c, '\u{80}'..='\u{bf}' | '\u{2000}'..='\u{206f}' | '\u{3000}'..='\u{3003}'
        | '\u{3008}'..='\u{301f}' | '\u{feff}'..='\u{ff65}');
    is_word(c) || !(c.is_ascii() || is_punctuation)
}

/// Whether a result can have this name: an ASCII word that does not start with a digit. `batch` is reserved for
/// expressions such as `batch.size`.
pub(crate) fn is_result_name(name: &str) -> bool {
    name.starts_with(|c: char| !c.is_ascii_digit()) && name != "batch" && name.chars().all(is_word)
}

/// Characters of a key, value or client name that needs no quotes.
pub(crate) fn is_bare(c: char) -> bool {
    is_identifier(c) || is_name(c)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_exact_and_need_a_unit() {
        assert_eq!(duration("20 ms"), Some(Duration::from_ms(20)));
        assert_eq!(duration("6.5 s"), Some(Duration::from_ms(6500)));
        assert_eq!(duration("150us"), Some(Duration(150)));
        assert_eq!(duration("1.5 min"), Some(Duration::from_ms(90_000)));
        for wrong in ["20", "ms", "1.5 us", "1. s", "-1 s", "1 mins", "99999999999999999999 s"] {
            assert_eq!(duration(wrong), None, "{wrong}");
        }
    }
}
