//! Corrects a listing: adds its missing imports, or rewrites the calls of a method that the library has removed.

use serde::Serialize;

use super::fragment::{Listing, words};
use super::syntax::tree::{Expression, ExpressionKind, Position};
use super::syntax::{self, Argument};
use crate::basics::message::{Message, message};

/// The limit for the calls that one correction rewrites. The text is parsed again for each.
const CALLS_MAX: usize = 40;

/// The consumer's methods that do nothing, or fail, until it has its partitions.
const NEED_PARTITIONS: [&str; 5] = ["assignment", "position", "seek", "seekToBeginning", "seekToEnd"];

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Correction {
    /// The label of the correction's button.
    pub label: Message,
    /// The whole corrected [`super::Source::text`].
    pub text: String,
    /// Whether the reader should edit the text before it runs, for example to choose its values.
    pub needs_edit: bool,
}

/// Rewrites the calls of a removed method by the template `replacement`, in which `$1` is the first argument.
///
/// `calls` are their positions, in the order of the text. Returns the whole corrected text, and for each call its new
/// code, or `None` if it could not be rewritten.
pub(super) fn correct(listing: &Listing<'_>, replacement: &str, calls: &[Position]) -> (String, Vec<Option<String>>) {
    let mut text = listing.source.text.clone();
    let mut codes = Vec::new();
    // The last call comes first, so that the positions of the others stay valid.
    for at in calls.iter().take(CALLS_MAX).rev() {
        codes.push(replace_call(&mut text, *at, replacement));
    }

    // A listing that lacks imports gets them when it is compiled. A whole file needs them in its text.
    if !listing.outline.lacks_imports() {
        insert_imports(listing, words(replacement).collect(), &mut text);
    }
    codes.reverse();
    (text, codes)
}

/// Rewrites the call at `at`, and returns its new form.
fn replace_call(text: &mut String, at: Position, replacement: &str) -> Option<String> {
    let (bytes, arguments) = syntax::call_at(text, at)?;
    let code = fill(replacement, &arguments)?;
    text.replace_range(bytes, &code);
    Some(code)
}

/// Whether a listing may rely on having its partitions after one of the polls at `calls`. `poll(long)` waited for them
/// beyond its timeout, and `poll(Duration)` does not (KIP-266). `poll(0)` was the idiom for that wait.
///
/// The `subscribe` may be in an earlier listing, so only a listing that assigns its own partitions is known not to wait.
pub(super) fn relies_on_waiting(listing: &Listing<'_>, calls: &[Position]) -> bool {
    let text = &listing.source.text;
    let may_subscribe = mentions_any(text, &["subscribe"]) || !mentions_any(text, &["assign"]);
    let needs_partitions = mentions_any(text, &NEED_PARTITIONS);
    may_subscribe && (needs_partitions || calls.iter().take(CALLS_MAX).any(|at| may_only_wait(text, *at)))
}

/// Whether a listing uses partitions that it has not got itself, and so goes on with an earlier listing's consumer.
#[cfg(target_arch = "wasm32")]
pub(crate) fn uses_earlier_partitions(text: &str) -> bool {
    mentions_any(text, &NEED_PARTITIONS) && !mentions_any(text, &["assign", "subscribe", "onPartitionsAssigned"])
}

fn mentions_any(text: &str, names: &[&str]) -> bool {
    words(text).any(|word| names.contains(&word))
}

/// Whether the poll at `at` has a timeout of 0, or discards its records and has a timeout that may be 0.
fn may_only_wait(text: &str, at: Position) -> bool {
    let Some((bytes, arguments)) = syntax::call_at(text, at) else { return false };
    let [(timeout, spelling)] = arguments.as_slice() else { return false };
    if matches!(timeout.kind, ExpressionKind::Constant(_)) {
        return matches!(*spelling, "0" | "0L" | "0l");
    }
    syntax::is_statement(text, &bytes)
}

/// A correction that adds all missing imports to a whole file, if the name at `at` is a class that needs an import.
pub(super) fn add_imports(listing: &Listing<'_>, at: Position) -> Option<Correction> {
    let line = listing
        .source
        .text
        .split('\n')
        .nth(at.line.checked_sub(1)? as usize)?;
    let rest = line.chars().skip(at.column as usize - 1);
    let name = String::from_iter(rest.take_while(|c| syntax::is_word(*c)));
    if listing.outline.lacks_imports() || listing.imports(vec![&name], &[]).is_empty() {
        return None;
    }

    let mut text = listing.source.text.clone();
    insert_imports(listing, listing.outline.mentioned.clone(), &mut text);
    Some(Correction { label: message!("fragment-add-imports"), text, needs_edit: false })
}

fn insert_imports(listing: &Listing<'_>, names: Vec<&str>, text: &mut String) {
    let imports = listing.imports(names, &[]);
    if !imports.is_empty() {
        text.insert_str(listing.outline.head_length(), &format!("\n{}", imports.trim_end()));
    }
}

/// Puts the arguments in place of `$1`, `$2` and so on in `replacement`.
///
/// Returns `None` if an argument with an effect would be evaluated twice.
fn fill(replacement: &str, arguments: &[Argument<'_>]) -> Option<String> {
    let mut pieces = replacement.split('$');
    let mut code = pieces.next()?.to_string();
    for piece in pieces {
        // Each piece begins with the argument's number, which is one digit and counts from 1.
        let (number, rest) = piece.split_at_checked(1)?;
        let (argument, text) = arguments.get(number.parse::<usize>().ok()?.checked_sub(1)?)?;
        if replacement.matches(&format!("${number}")).count() > 1 && has_effect(argument) {
            return None;
        }

        // `$1.size()` with the argument `a + b` must become `(a + b).size()`.
        let needs_parentheses = rest.starts_with('.') && argument.path().is_none();
        if needs_parentheses {
            code.extend(["(", text, ")"]);
        } else {
            code.push_str(text);
        }
        code.push_str(rest);
    }
    Some(code)
}

/// Whether evaluating an expression twice might differ from evaluating it once.
///
/// Only a constant, a name such as `a.b`, and a `new` with such arguments count as safe.
fn has_effect(expression: &Expression) -> bool {
    match &expression.kind {
        ExpressionKind::New(creation) => creation.arguments.iter().any(has_effect),
        ExpressionKind::Constant(_) => false,
        _ => expression.path().is_none(),
    }
}
