//! Corrects a listing: adds its missing imports, or rewrites the calls of a method that the library has removed.

use serde::Serialize;

use super::fragment::{Listing, words};
use super::syntax::tree::{Expression, ExpressionKind, Position};
use super::syntax::{self, Argument};
use crate::message::{Message, message};

/// The text is parsed again for each.
const CALLS_MAX: usize = 40;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Correction {
    /// Of its button.
    pub label: Message,
    /// The whole corrected [`super::Source::text`].
    pub text: String,
    /// It has values that the reader should choose before it runs.
    pub needs_edit: bool,
}

/// The whole corrected text, and the new form of each call. The calls are in the order of the text.
pub(super) fn correct(listing: &Listing<'_>, replacement: &str, calls: &[Position]) -> (String, Vec<Option<String>>) {
    let mut text = listing.source.text.clone();
    let mut codes = Vec::new();
    // From the last, so that the positions of the others stay valid.
    for at in calls.iter().take(CALLS_MAX).rev() {
        let found =
            syntax::call_at(&text, *at).and_then(|(bytes, arguments)| Some((bytes, fill(replacement, &arguments)?)));
        codes.push(found.map(|(bytes, code)| {
            text.replace_range(bytes, &code);
            code
        }));
    }
    if !listing.outline.lacks_imports() {
        insert_imports(listing, words(replacement).collect(), &mut text);
    }
    codes.reverse();
    (text, codes)
}

/// `None` unless the name at the position lacks its import. It adds all that are missing.
pub(super) fn add_imports(listing: &Listing<'_>, at: Position) -> Option<Correction> {
    let line = listing
        .source
        .text
        .split('\n')
        .nth(at.line.checked_sub(1)? as usize)?;
    let name = String::from_iter(
        line.chars()
            .skip(at.column as usize - 1)
            .take_while(|c| syntax::is_word(*c)),
    );
    (!listing.outline.lacks_imports() && !listing.imports(vec![&name], &[]).is_empty()).then(|| {
        let mut text = listing.source.text.clone();
        insert_imports(listing, listing.outline.mentioned.clone(), &mut text);
        Correction { label: message!("fragment-add-imports"), text, needs_edit: false }
    })
}

fn insert_imports(listing: &Listing<'_>, names: Vec<&str>, text: &mut String) {
    let imports = listing.imports(names, &[]);
    if !imports.is_empty() {
        text.insert_str(listing.outline.head_length(), &format!("\n{}", imports.trim_end()));
    }
}

/// `None` if an argument with an effect would be evaluated twice.
fn fill(replacement: &str, arguments: &[Argument<'_>]) -> Option<String> {
    let mut pieces = replacement.split('$');
    let mut code = pieces.next()?.to_string();
    for piece in pieces {
        let (number, rest) = piece.split_at_checked(1)?;
        let (argument, text) = arguments.get(number.parse::<usize>().ok()?.checked_sub(1)?)?;
        let is_plain = argument.path().is_some();
        if replacement.matches(&format!("${number}")).count() > 1 && has_effect(argument) {
            return None;
        }
        code.extend(if rest.starts_with('.') && !is_plain { ["(", text, ")", rest] } else { ["", text, "", rest] });
    }
    Some(code)
}

fn has_effect(expression: &Expression) -> bool {
    match &expression.kind {
        ExpressionKind::New(creation) => creation.arguments.iter().any(has_effect),
        ExpressionKind::Constant(_) => false,
        _ => expression.path().is_none(),
    }
}
