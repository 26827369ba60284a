//! Removes given members from a class's source, and redirects the references to them.
//!
//! Members are found by their tokens, so their formatting and comments do not matter.

use super::lexer::tokens;
use super::{Outline, PartKind};
use crate::java::Source;

/// Replaces each field, method and class of `members` in `text` by spaces, so that the rest keeps its positions.
pub(crate) fn erase_members(text: &str, members: &str) -> String {
    let source = Source::new(String::new(), members, "");
    let Ok(all) = tokens(text, 1) else { return text.to_owned() };
    let Ok(outline) = Outline::of(&source) else { return text.to_owned() };

    let mut erased = Vec::new();
    for part in outline
        .parts
        .iter()
        .filter(|part| part.kind == PartKind::Member || part.class().is_some())
    {
        let wanted = outline.tokens_of(part);
        let found = all
            .windows(wanted.len())
            .position(|window| window.iter().map(|token| &token.text).eq(wanted));
        let Some(first) = found else { continue };

        // In `text` the member may have further modifiers, which are erased with it: `static` is added to a nested
        // class, and a user may add `public`.
        let added = all[..first]
            .iter()
            .rev()
            .take_while(|token| matches!(token.text, "static" | "public"));
        let start = added.last().unwrap_or(&all[first]).start;
        // The range ends at the first byte of the last token, which is a `;` or `}`.
        erased.push(start..=all[first + wanted.len() - 1].start);
    }

    let is_erased = |byte| erased.iter().any(|range| range.contains(&byte));
    text.char_indices()
        .map(|(byte, c)| if c != '\n' && is_erased(byte) { ' ' } else { c })
        .collect()
}

/// Rewrites the references in `text` to the classes of `program`, after these have been nested in the class `outer`.
///
/// A class `Shop` becomes `Outer.Shop`. `Shop.member` becomes `Outer.member` if the member is erased, since `outer` has
/// the erased members.
pub(crate) fn redirect_references(
    text: &str,
    program: &Outline<'_>,
    outer: &str,
    is_erased: &dyn Fn(&str) -> bool,
) -> String {
    let all = tokens(text, 1).unwrap_or_default();
    let mut text = text.to_owned();
    // The last token comes first, so that the offsets of the others stay valid.
    for (index, token) in all.iter().enumerate().rev() {
        if !program.classes().any(|class| class == token.text) {
            continue;
        }

        let names_erased =
            matches!(&all[index + 1..], [dot, member, ..] if matches!(dot.text, "." | "::") && is_erased(member.text));
        let replacement = if names_erased { outer.to_owned() } else { format!("{outer}.{}", token.text) };
        text.replace_range(token.start..token.start + token.text.len(), &replacement);
    }
    text
}
