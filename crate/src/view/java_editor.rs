//! What an editor of Java needs: errors, the complete files, and completions.
//!
//! The first source is the program. The others have classes that it may use.

use serde::Serialize;

use crate::experiment::java::{compile, completions};
use crate::java::{CompileError, Completion, Source, is_only_classes, needed_sources};
use crate::ordered::BTreeMap;

#[derive(Debug, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct JavaCheck {
    /// The program, and those of the other sources that it needs. An error's `source` is an index into these.
    sources: Vec<Source>,
    errors: Vec<CompileError>,
    /// Whether it has a `main` or statements.
    can_run: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct JavaCompletions(Vec<Completion>);

impl JavaCheck {
    pub fn of(sources: Vec<Source>) -> JavaCheck {
        let sources = needed(sources);
        match compile(&sources, &BTreeMap::new()) {
            Ok(done) => JavaCheck { sources, errors: Vec::new(), can_run: done.can_run },
            Err(errors) => JavaCheck { sources, errors, can_run: false },
        }
    }
}

impl JavaCompletions {
    /// `offset` counts UTF-16 code units in the program's text.
    pub fn at(sources: Vec<Source>, offset: usize) -> JavaCompletions {
        JavaCompletions(completions(&needed(sources), offset))
    }
}

/// A page's set-up blocks are among the sources too, so their classes can be found there.
fn needed(mut sources: Vec<Source>) -> Vec<Source> {
    sources.iter_mut().filter(|source| is_only_classes(&source.setup)).for_each(|source| source.setup.clear());
    let Some((first, others)) = sources.split_first() else { return vec![Source::default()] };
    let indexes = std::iter::once(0).chain(needed_sources(first, others).into_iter().map(|other| other + 1));
    indexes.map(|index| std::mem::take(&mut sources[index])).collect()
}
