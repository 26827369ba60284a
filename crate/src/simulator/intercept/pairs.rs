//! `KEY=VALUE` pairs, the form in which every host passes a fault or a filter. A quoted value is a JSON string.

use crate::basics::message::{Message, message};
use crate::basics::ordered::BTreeMap;
use crate::basics::pasted::Pasted;
use crate::basics::spelling::excerpt;

pub(super) type Pairs = BTreeMap<String, String>;

/// Parses pairs that are separated by whitespace, such as `api=Produce client="my app"`.
pub(super) fn parse(text: &str) -> Result<Pairs, Message> {
    let mut pairs = Pairs::new();
    let mut rest = text.trim();
    while !rest.is_empty() {
        let word = first_word(rest);
        let (key, _) = word
            .split_once('=')
            .ok_or_else(|| message!("intercept-expected-pair", word = excerpt(word)))?;
        let (value, after) = split_value(&rest[key.len() + 1..])
            .ok_or_else(|| message!("intercept-invalid-quotes", key = excerpt(key)))?;
        if pairs.insert(key.to_owned(), value).is_some() {
            return Err(message!("intercept-duplicate-key", key = excerpt(key)));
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

    // Find the closing quote, which is the first that no backslash escapes.
    let mut is_escaped = false;
    let length = inside.bytes().position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    })?;

    // The JSON string includes both quotes.
    let (quoted, rest) = text.split_at(length + 2);
    let value: serde_json::Value = serde_json::from_str(quoted).ok()?;
    Some((value.as_str()?.to_owned(), rest))
}

/// Quotes a value if [`parse`] needs that.
pub(super) fn quote(value: &str) -> String {
    if value.is_empty() || value.contains(|c: char| c.is_whitespace() || c.is_control() || c == '"') {
        serde_json::Value::from(value).to_string()
    } else {
        value.to_owned()
    }
}

pub(super) fn check_keys(pairs: &Pairs, keys: &[&str]) -> Result<(), Message> {
    let Some(key) = pairs.keys().find(|key| !keys.contains(&key.as_str())) else { return Ok(()) };
    let problem = with_hint(message!("intercept-unknown-key", name = excerpt(key)), key, keys);
    Err(message!("intercept-with-keys", problem, keys = keys.join(", ")))
}

/// Adds the likely reason why a word is not among `known`.
pub(super) fn with_hint(problem: Message, word: &str, known: &[&str]) -> Message {
    match Pasted::find(word) {
        Some(pasted) => message!("intercept-has-pasted", problem, pasted),
        None => problem.suggesting(word, known.iter().copied()),
    }
}

/// A number that also fits an `i32`. `None` if the key is absent.
pub(super) fn number(pairs: &Pairs, key: &str) -> Result<Option<u32>, Message> {
    let Some(text) = pairs.get(key) else { return Ok(None) };
    match text.parse::<i32>().map(u32::try_from) {
        Ok(Ok(number)) => Ok(Some(number)),
        _ => Err(invalid_number(key, text)),
    }
}

pub(super) fn invalid_number(key: &str, text: &str) -> Message {
    message!("intercept-invalid-number", key, max = i32::MAX, text = excerpt(text))
}
