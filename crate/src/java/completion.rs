//! Completion for an editor. It puts a call of [`CURSOR`] at the cursor, repairs the code around it, and compiles that.

use serde::Serialize;

use super::syntax::{self, Outline};
use super::{Context, Library, Source, compiler};
use crate::sorting::SharedSort;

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
    pub fn complete(&self, sources: &[Source], context: fn(&Outline<'_>) -> Context, offset: usize) -> Vec<Completion> {
        let Some(Source { text, .. }) = sources.first() else { return Vec::new() };

        let mut units = 0;
        let is_after = |c: char| {
            units += c.len_utf16();
            units > offset
        };
        let (before, after) = text.split_at(text.find(is_after).unwrap_or(text.len()));
        let before = before.trim_end_matches(syntax::is_word);
        let after = after.trim_start_matches(syntax::is_word);

        let head = format!("{before}{CURSOR}{}", if after.starts_with('(') { "" } else { "()" });
        let Some(closers) = syntax::closers(&head, CURSOR) else { return Vec::new() };
        let (line, rest) = after.split_at(after.find('\n').unwrap_or(after.len()));
        let statement = closers.split(';').next().unwrap_or_default();

        let mut sources = sources.to_vec();
        let mut found = Vec::new();
        // The text after the cursor may be incomplete, so ever more of it is replaced until the syntax is accepted.
        for tail in [after.into(), format!("{line};{rest}"), format!("{statement};{rest}"), format!("{closers};")] {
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
