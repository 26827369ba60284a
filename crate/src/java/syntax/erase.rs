//! Removes known members from a class, however they are formatted.

use super::lexer::tokens;
use super::{Outline, PartKind};
use crate::java::Source;

/// Replaces each field, method and class of `members` in `text` by spaces, so that the rest keeps its positions.
pub(crate) fn erase_members(text: &str, members: &str) -> String {
    let (source, mut erased) = (Source::new(String::new(), members, ""), Vec::new());
    let (Ok(all), Ok(outline)) = (tokens(text, 1), Outline::of(&source)) else { return text.to_owned() };
    for part in outline.parts.iter().filter(|part| part.kind == PartKind::Member || part.class().is_some()) {
        let wanted = outline.tokens_of(part);
        let found = all.windows(wanted.len()).position(|window| window.iter().map(|token| &token.text).eq(wanted));
        erased.extend(found.map(|first| {
            // A nested class is made static.
            let start = all[..first].last().filter(|token| token.text == "static").unwrap_or(&all[first]).start;
            start..=all[first + wanted.len() - 1].start
        }));
    }
    let is_erased = |byte| erased.iter().any(|range| range.contains(&byte));
    text.char_indices().map(|(byte, c)| if c != '\n' && is_erased(byte) { ' ' } else { c }).collect()
}
