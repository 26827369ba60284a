//! Code completion for the editor.
//!
//! It replaces the word at the cursor by a call of the method [`CURSOR`], repairs the unfinished code after it, and
//! compiles the result. When the compiler reaches that call, it collects the names that could stand there.

use serde::Serialize;

use super::syntax::{self, Outline};
use super::{Context, Library, Source, compiler};
use crate::basics::sorting::SharedSort;

pub(super) const CURSOR: &str = "$cursor";

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Completion {
    pub label: String,
    /// A method's signature, a variable's type, or a class's package.
    pub detail: String,
    pub kind: CompletionKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) enum CompletionKind {
    Method,
    Field,
    Class,
    Variable,
}

impl Library {
    /// What can replace the word at `offset` in the first text, which counts UTF-16 units.
    ///
    /// The result is sorted, and not filtered by that word.
    pub(crate) fn complete(
        &self,
        sources: &[Source],
        context: fn(&Outline<'_>) -> Context,
        offset: usize,
    ) -> Vec<Completion> {
        let Some(Source { text, .. }) = sources.first() else { return Vec::new() };

        let (before, after) = text.split_at(byte_offset(text, offset));
        let before = before.trim_end_matches(syntax::is_word);
        let after = after.trim_start_matches(syntax::is_word);

        let head = format!("{before}{CURSOR}{}", if after.starts_with('(') { "" } else { "()" });
        let Some(closers) = syntax::closers(&head, CURSOR) else { return Vec::new() };
        let (rest_of_line, later_lines) = after.split_at(after.find('\n').unwrap_or(after.len()));
        // For `{ f(g(x`, the closers are `));}`, of which `))` close the statement.
        let statement_closers = closers.split(';').next().unwrap_or_default();

        // The text after the cursor may be unfinished. Each of these tails replaces more of it than the one before, and
        // the first that parses is used.
        let tails = [
            // Keep the text as it is.
            after.into(),
            // Add a semicolon to the cursor's line.
            format!("{rest_of_line};{later_lines}"),
            // Replace the rest of that line by the brackets that close its statement.
            format!("{statement_closers};{later_lines}"),
            // Replace all the rest by the brackets that close the file.
            format!("{closers};"),
        ];

        let mut sources = sources.to_vec();
        let mut found = Vec::new();
        for tail in tails {
            sources[0].text = head.clone() + &tail;
            if let Ok(listings) = self.read(&sources) {
                let mut contexts = vec![Context::default(); sources.len()];
                contexts[0] = context(&listings.outlines[0]);
                let completed =
                    listings.translate(&contexts, &mut |library, units| compiler::complete(library, &units, &sources));
                if let Ok((_, completions)) = completed {
                    found = completions;
                }
                break;
            }
        }

        // Unless a member is being completed, every class of the library is a candidate too.
        if !before.trim_end().ends_with('.') {
            let class = |(package, name): (&str, &str)| Completion {
                label: name.into(),
                detail: package.into(),
                kind: CompletionKind::Class,
            };
            found.extend(self.public_classes().map(class));
        }

        found.shared_sort();
        found.dedup();
        found
    }
}

/// Converts an offset in UTF-16 units to one in bytes. An offset past the end of `text` gives its length.
fn byte_offset(text: &str, utf16_offset: usize) -> usize {
    let mut units = 0;
    for (index, character) in text.char_indices() {
        units += character.len_utf16();
        if units > utf16_offset {
            return index;
        }
    }
    text.len()
}
