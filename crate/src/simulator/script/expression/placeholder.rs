//! Finds the placeholders in a program's strings, such as `{key}`, and warns of those that are not replaced.
//!
//! A placeholder's `word` is the text between its braces.

use super::record::RECORD_FIELDS;
use super::{Expr, RecordField, Value};
use crate::basics::message::message;
use crate::basics::spelling::excerpt;
use crate::simulator::script::syntax::{Cursor, ParseError, is_bare, is_word};

/// The placeholders of an exception.
pub(crate) const EXCEPTION: [&str; 3] = ["class", "message", "cause"];

/// Recognizes a placeholder at the start of `text`. Returns its word, and the text after its `}`.
///
/// `{key}-x` gives `("key", Some("-x"))`. An unclosed `{key` at the end of the text gives `("key", None)`.
///
/// Any other brace, as in `{"id": 1}` or `{}`, is literal.
pub(crate) fn placeholder(text: &str) -> Option<(&str, Option<&str>)> {
    let inside = text.strip_prefix('{')?;

    // A header's name can have any character except braces, as in `{header(x.y)}`.
    if let Some((word, after)) = braced(text)
        && header_name(word).is_some()
    {
        return Some((word, Some(after)));
    }

    // Any other placeholder begins with a letter. It may have operators, as in `{i % 3}`.
    let after = inside.trim_start_matches(|c| is_word(c) || " %+-*".contains(c));
    let word = &inside[..inside.len() - after.len()];
    let is_name = word.trim_start().starts_with(|c: char| c.is_ascii_alphabetic());
    let is_closed_or_last = after.is_empty() || after.starts_with('}');
    (is_name && is_closed_or_last).then(|| (word, after.strip_prefix('}')))
}

/// Splits `{word}rest` into `word` and `rest`. The word must have no braces.
pub(crate) fn braced(text: &str) -> Option<(&str, &str)> {
    let inside = text.strip_prefix('{')?;
    let (word, rest) = inside.split_at(inside.find(['{', '}'])?);
    Some((word, rest.strip_prefix('}')?))
}

/// The header's name in a placeholder: `retry` for both `header(retry)` and `header("retry")`.
pub(crate) fn header_name(word: &str) -> Option<&str> {
    let name = word
        .strip_prefix("header(")?
        .strip_suffix(')')?
        .trim_matches([' ', '\\', '"', '\'']);
    (!name.is_empty()).then_some(name)
}

/// The field that a placeholder stands for.
pub(crate) fn record_field(word: &str) -> Option<RecordField> {
    if let Some(name) = header_name(word) {
        return Some(RecordField::Header(name.to_owned()));
    }
    let (_, field, _) = RECORD_FIELDS.into_iter().find(|(name, ..)| *name == word)?;
    Some(field)
}

/// Whether this placeholder exists in some block: a record's field, a field of an exception, or the loop index.
pub(crate) fn is_known(word: &str) -> bool {
    let is_loop_index = word.split('%').next().map(str::trim_end) == Some("i");
    record_field(word).is_some() || EXCEPTION.contains(&word) || is_loop_index
}

/// The word of `{n}`, which matches any number in a pattern of `said` or `matching`. It stays in the string, without a
/// warning.
const ANY_NUMBER: &str = "n";

impl Cursor<'_> {
    /// Takes a string if a quote comes next, and splits it into literal texts and record fields.
    ///
    /// `resolve` gives the field for a placeholder. If it gives none, the placeholder stays literal, with a warning.
    pub(super) fn string_parts(
        &mut self,
        resolve: &dyn Fn(&str) -> Option<RecordField>,
    ) -> Result<Option<Vec<Expr>>, ParseError> {
        let place = self.place();
        let Some(quoted) = self.raw_string()? else { return Ok(None) };

        let mut parts = Vec::new();
        let mut rest = quoted.text;
        while let Some((c, after_character)) = quoted.next_character(rest) {
            if let Some((word, Some(after_placeholder))) = placeholder(rest)
                && word != ANY_NUMBER
            {
                if let Some(field) = resolve(word) {
                    parts.push(Expr::Record(field));
                    rest = after_placeholder;
                    continue;
                }
                self.warn_of_literal(place, word);
            }

            match parts.last_mut() {
                Some(Expr::Value(Value::Text(text))) => text.push(c),
                _ => parts.push(Expr::Value(Value::Text(c.to_string()))),
            }
            rest = after_character;
        }
        Ok(Some(parts))
    }

    /// Takes a string in which nothing is replaced, if a quote comes next.
    pub(crate) fn constant(&mut self) -> Result<Option<String>, ParseError> {
        // With no placeholder resolved, there is at most one part.
        let Some(mut parts) = self.string_parts(&|_| None)? else { return Ok(None) };
        match parts.pop() {
            Some(Expr::Value(Value::Text(text))) => Ok(Some(text)),
            _ => Ok(Some(String::new())),
        }
    }

    /// Takes a string in which nothing is replaced, or else a word.
    pub(crate) fn constant_or_word(&mut self) -> Result<String, ParseError> {
        Ok(self.constant()?.unwrap_or_else(|| self.run(is_bare).to_string()))
    }

    /// Warns that a placeholder is not replaced. That is no error, because released files may rely on the literal text.
    pub(crate) fn warn_of_literal(&mut self, place: usize, word: &str) {
        let message = message!("program-literal-placeholder", word = excerpt(word));
        self.warnings.push(self.parse_error_at(place, message));
    }
}
