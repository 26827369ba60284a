//! `KEY=VALUE` pairs, the form in which every host passes a fault or a filter. A quoted value is a JSON string.

use std::collections::BTreeMap;

use crate::pasted::Pasted;
use crate::spelling::{did_you_mean, excerpt};

pub(super) type Pairs = BTreeMap<String, String>;

pub(super) fn parse(text: &str) -> Result<Pairs, String> {
    let mut pairs = Pairs::new();
    let mut rest = text.trim();
    while !rest.is_empty() {
        let word = first_word(rest);
        let (key, _) = word.split_once('=').ok_or_else(|| format!("expected KEY=VALUE, found `{}`", excerpt(word)))?;
        let (value, after) = split_value(&rest[key.len() + 1..]).ok_or_else(|| {
            format!("the quoted value of `{}` must be a JSON string, such as \"my app\"", excerpt(key))
        })?;
        if pairs.insert(key.to_owned(), value).is_some() {
            return Err(format!("`{}` is given twice", excerpt(key)));
        }
        rest = after.trim_start();
    }
    Ok(pairs)
}

pub(super) fn first_word(text: &str) -> &str {
    text.split(char::is_whitespace).next().unwrap_or_default()
}

/// The value at the start of `text`, and the text after it.
fn split_value(text: &str) -> Option<(String, &str)> {
    let Some(inside) = text.strip_prefix('"') else {
        let (value, rest) = text.split_at(first_word(text).len());
        return Some((value.to_owned(), rest));
    };
    let mut is_escaped = false;
    let length = inside.bytes().position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    })?;
    let (quoted, rest) = text.split_at(length + 2);
    Some((serde_json::from_str::<serde_json::Value>(quoted).ok()?.as_str()?.to_owned(), rest))
}

/// Quotes a value if [`parse`] needs that.
pub(super) fn quote(value: &str) -> String {
    if value.is_empty() || value.contains(|c: char| c.is_whitespace() || c.is_control() || c == '"') {
        serde_json::Value::from(value).to_string()
    } else {
        value.to_owned()
    }
}

pub(super) fn check_keys(pairs: &Pairs, keys: &[&str]) -> Result<(), String> {
    match pairs.keys().find(|key| !keys.contains(&key.as_str())) {
        Some(key) => Err(format!("{}; the keys are {}", unknown("key", key, keys), keys.join(", "))),
        None => Ok(()),
    }
}

/// The message for a word that is not among `known`.
pub(super) fn unknown(what: &str, word: &str, known: &[&str]) -> String {
    let hint = match Pasted::find(word) {
        Some(pasted) => format!(" (it has {pasted})"),
        None => did_you_mean(word, known.iter().copied()),
    };
    format!("there is no {what} `{}`{hint}", excerpt(word))
}

/// A number that also fits an `i32`. `None` if the key is absent.
pub(super) fn number(pairs: &Pairs, key: &str) -> Result<Option<u32>, String> {
    let Some(text) = pairs.get(key) else { return Ok(None) };
    match text.parse::<i32>().map(u32::try_from) {
        Ok(Ok(number)) => Ok(Some(number)),
        _ => Err(invalid_number(key, text)),
    }
}

pub(super) fn invalid_number(key: &str, text: &str) -> String {
    format!("`{key}` must be a whole number from 0 to {}, not `{}`", i32::MAX, excerpt(text))
}
