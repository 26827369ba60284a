//! Splits the text of a step into literal text and `{expression}`s, and checks that its markup is balanced.

use crate::basics::message::{Message, message};
use crate::simulator::experiment::{Fragment, Knob};
use crate::simulator::script::syntax::{ParseError, outside_strings};
use crate::simulator::script::{Names, expression};

pub(super) fn parse(text: &str, names: &Names<'_>, knobs: &[Knob]) -> Result<Vec<Fragment>, ParseError> {
    let text = text.trim_end();
    let error = |byte: usize, message: Message| {
        let (line, column) = super::source::line_and_column(text, byte);
        ParseError { line, column, message }
    };

    let mut rest = text.trim_start();
    if rest.is_empty() {
        return Err(error(0, message!("file-empty-step-text")));
    }

    let mut fragments = Vec::new();
    let mut literal = String::new();
    // The position at which an unclosed `**bold**` or `` `code` `` span begins.
    let mut bold = None;
    let mut code = None;

    while let Some(first) = rest.chars().next() {
        let byte = text.len() - rest.len();
        let toggle = |open: Option<usize>| if open.is_some() { None } else { Some(byte) };
        // The number of bytes that this iteration copies to `literal`.
        let mut length = first.len_utf8();
        match first {
            // A doubled brace stands for one literal brace. The first is skipped, and the second is copied below.
            '{' | '}' if rest[1..].starts_with(first) => rest = &rest[1..],
            '}' => return Err(error(byte, message!("file-unopened-brace"))),
            '{' => {
                let after_brace = &rest[1..];
                let end = closing_brace(after_brace).ok_or_else(|| error(byte, message!("file-unclosed-brace")))?;
                let inner = &after_brace[..end];
                let (expr, _) = expression::parse_narration(inner, names).map_err(|mistake| {
                    if let Some(Knob { name, .. }) = knobs.iter().find(|knob| knob.name == inner.trim()) {
                        return error(byte, message!("file-knob-as-placeholder", name));
                    }
                    // The error's column counts characters from 1, inside the braces. Convert it to a byte of `text`.
                    let before = inner.chars().take((mistake.column as usize).saturating_sub(1));
                    error(byte + 1 + before.map(char::len_utf8).sum::<usize>(), mistake.message)
                })?;

                if !literal.is_empty() {
                    fragments.push(Fragment::Text(std::mem::take(&mut literal)));
                }
                fragments.push(Fragment::Value(expr));
                rest = &after_brace[end + 1..];
                continue;
            }
            // An escaped markup character is copied with its backslash, and opens no span.
            '\\' if rest[1..].starts_with(['*', '`', '\\']) => length = 2,
            '`' => code = toggle(code),
            '*' if code.is_none() && rest.starts_with("**") => {
                bold = toggle(bold);
                length = 2;
            }
            _ => {}
        }
        literal.push_str(&rest[..length]);
        rest = &rest[length..];
    }

    if let Some(byte) = code {
        return Err(error(byte, message!("file-unclosed-code")));
    }
    if let Some(byte) = bold {
        return Err(error(byte, message!("file-unclosed-bold")));
    }
    if !literal.is_empty() {
        fragments.push(Fragment::Text(literal));
    }
    Ok(fragments)
}

/// The offset of the `}` that ends an expression. Braces in a quoted text belong to the expression.
fn closing_brace(text: &str) -> Option<usize> {
    let (byte, brace) = outside_strings(text).find(|(_, character)| matches!(character, '{' | '}'))?;
    (brace == '}').then_some(byte)
}
