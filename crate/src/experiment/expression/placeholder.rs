//! Finds the placeholders in a program's strings, for values, conditions, and the strings that can have none.

use super::record::RECORD_FIELDS;
use super::{Expr, RecordField, Value};
use crate::experiment::syntax::{Cursor, Quoted, SyntaxError, is_bare, is_word};

/// The placeholders of an exception.
pub const EXCEPTION: [&str; 3] = ["class", "message", "cause"];

/// If `text` starts like a placeholder: its name, and the text after its `}` if it has one. Any other brace, as in
/// `{"id": 1}` or `{}`, is literal.
pub fn placeholder(text: &str) -> Option<(&str, Option<&str>)> {
    let inside = text.strip_prefix('{')?;
    if let Some((word, after)) = braced(text).filter(|(word, _)| header_name(word).is_some()) {
        return Some((word, Some(after)));
    }
    let after = inside.trim_start_matches(|c| is_word(c) || " %+-*".contains(c));
    let word = &inside[..inside.len() - after.len()];
    let is_name = word.trim_start().starts_with(|c: char| c.is_ascii_alphabetic());
    (is_name && (after.is_empty() || after.starts_with('}'))).then(|| (word, after.strip_prefix('}')))
}

/// What is between the `{` that `text` starts with and its `}`, if that has no braces, and the text after it.
pub fn braced(text: &str) -> Option<(&str, &str)> {
    let inside = text.strip_prefix('{')?;
    let (word, rest) = inside.split_at(inside.find(['{', '}'])?);
    Some((word, rest.strip_prefix('}')?))
}

/// The `retry` of `header(retry)` and `header("retry")`.
pub fn header_name(word: &str) -> Option<&str> {
    let name = word.strip_prefix("header(")?.strip_suffix(')')?.trim_matches([' ', '\\', '"', '\'']);
    (!name.is_empty()).then_some(name)
}

/// The field that a placeholder stands for.
pub fn record_field(word: &str) -> Option<RecordField> {
    let header = header_name(word).map(|name| RecordField::Header(name.to_owned()));
    header.or(RECORD_FIELDS.into_iter().find_map(|(name, field, _)| (name == word).then_some(field)))
}

/// Whether a statement's value can have this placeholder, in a suitable block.
pub fn is_known(word: &str) -> bool {
    record_field(word).is_some() || EXCEPTION.contains(&word) || word.split('%').next().map(str::trim_end) == Some("i")
}

/// A string's text, and what `resolve` gives for each known placeholder. Other braces are text, as the `{n}` of a pattern.
pub fn parts(quoted: Quoted<'_>, resolve: &dyn Fn(&str) -> Result<Expr, String>) -> Result<Vec<Expr>, String> {
    let (mut parts, mut rest) = (Vec::new(), quoted.text);
    while let Some((c, after)) = quoted.next_character(rest) {
        let found = braced(rest).filter(|(word, _)| is_known(word));
        match (found, parts.last_mut()) {
            (Some((word, _)), _) => parts.push(resolve(word)?),
            (None, Some(Expr::Value(Value::Text(text)))) => text.push(c),
            (None, _) => parts.push(Expr::Value(Value::Text(c.to_string()))),
        }
        rest = found.map_or(after, |(_, after)| after);
    }
    Ok(parts)
}

pub fn not_replaced(word: &str) -> String {
    format!("the placeholder `{{{word}}}` cannot be used here: write `\\{{` in backquotes for a literal brace")
}

impl Cursor<'_> {
    /// Takes a string if a quote comes next. It must have no placeholder, because none would be replaced.
    pub(in crate::experiment) fn constant(&mut self) -> Result<Option<String>, SyntaxError> {
        let place = self.place();
        if let Some(quoted) = self.clone().raw_string()? {
            parts(quoted, &|word| Err(not_replaced(word))).map_err(|message| self.error_at(place, message))?;
        }
        self.string()
    }

    /// As [`Cursor::constant`], or else a word.
    pub(in crate::experiment) fn constant_or_word(&mut self) -> Result<String, SyntaxError> {
        Ok(self.constant()?.unwrap_or_else(|| self.run(is_bare).to_string()))
    }
}
