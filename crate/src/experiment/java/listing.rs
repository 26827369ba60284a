//! Checks a Java listing for the page and for `steplog run`, and prepares it to run.
//!
//! The listing may be one of several in a text, such as a chapter. It can use the classes of the others, and names
//! that it lacks are supplied.

use std::sync::Arc;

use serde::Serialize;

use super::Config;
use super::calls::ResolvedCall;
use super::compiler::{Compilation, compile};
use super::demos::Demo;
use super::library::with_library;
use super::limits::{ErrorCause, cause_of};
use super::settings::ListedSetting;
use super::supply::{SuppliedName, supply};
use crate::experiment::ClientKind;
use crate::java::{CompileError, OtherListings, Outline, Source, is_only_classes};
use crate::message::{Message, message};

#[derive(Debug, Default, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct JavaCheck {
    /// The program, and those of the other sources that it needs. An error's `source` is an index into these.
    pub(crate) sources: Vec<Source>,
    pub(crate) errors: Vec<CompileError>,
    /// The cause of each error.
    causes: Vec<ErrorCause>,
    calls: Vec<ResolvedCall>,
    /// Whether the program has a `main`, statements or tests.
    can_run: bool,
    takes_arguments: bool,
    /// The customary names that the program uses.
    customary: Vec<String>,
    /// The other names that were supplied to the program.
    pub(crate) supplied: Vec<SuppliedName>,
    pub(crate) settings: Vec<ListedSetting>,
    /// Why a client would refuse those settings.
    pub(crate) mistakes: Vec<Message>,
    pub(crate) notes: Vec<Message>,
    changes_groups: bool,
    may_send_for_ever: bool,
    /// The program has a consumer, and names no group of its own.
    has_supplied_group: bool,
    demos: Vec<Demo>,
    /// The compiled program. `None` if it has errors.
    #[serde(skip)]
    pub(crate) compilation: Option<Arc<Compilation>>,
}

impl JavaCheck {
    /// The first source is the program, and the others have only classes for it.
    pub fn of(sources: Vec<Source>) -> JavaCheck {
        let earlier_listings = 0;
        JavaCheck::in_text(sources, Some(earlier_listings))
    }

    /// Checks a listing of a text. The first source is the program. `earlier` is the number of sources after it that
    /// precede it in the text, with the nearest first.
    ///
    /// If `earlier` is `None`, the program gets only the customary names, as an experiment's program does. With any
    /// number, even 0, other names that it lacks are supplied too.
    pub(crate) fn in_text(mut all: Vec<Source>, earlier: Option<usize>) -> JavaCheck {
        // Code that an earlier check supplied is removed, and supplied anew. Classes in that code become sources.
        let mut previous = Vec::new();
        for source in &mut all {
            previous.append(&mut source.supplied);
        }
        let classes = previous.iter().filter(|code| is_only_classes(code));
        all.extend(classes.map(|code| Source::new("Listing.java".into(), code, "")));

        let mut check = JavaCheck { sources: needed(&mut all), ..JavaCheck::default() };
        let mut compiled = compile(&check.sources, &Config::new());
        // If the program does not compile as it is, try to declare the names that it lacks.
        if compiled.is_err()
            && let Some(earlier) = earlier
            && let [program, others @ ..] = &all[..]
            && let Ok(Some(result)) =
                with_library(|library| supply(library, program, &OtherListings::new(others), earlier, &previous))
        {
            check.sources = result.sources;
            check.supplied = result.names;
            compiled =
                if result.errors.is_empty() { compile(&check.sources, &Config::new()) } else { Err(result.errors) };
        }

        match compiled {
            Ok(compilation) => {
                // The reader may expect `props` to be those of an earlier listing. A note says that they are not.
                let mut earlier_listings = all.iter().skip(1).take(earlier.unwrap_or(0));
                let uses_props = compilation.customs.names.contains(&"props") && compilation.kind != ClientKind::Admin;
                let hides_props = uses_props && earlier_listings.any(declares_props);

                let mut check = check.with_compilation(compilation);
                if hides_props {
                    check.notes.push(message!("fragment-other-props"));
                }
                check
            }
            Err(errors) => check.with_errors(errors),
        }
    }

    fn with_compilation(self, compilation: Arc<Compilation>) -> JavaCheck {
        let names_group = compilation.own_keys.iter().any(|key| key == "group.id");
        JavaCheck {
            can_run: compilation.can_run,
            takes_arguments: compilation.takes_arguments,
            customary: compilation
                .customs
                .names
                .iter()
                .map(|name| name.to_string())
                .collect(),
            settings: compilation.settings.clone(),
            mistakes: compilation.mistakes.clone(),
            changes_groups: compilation.changes_groups,
            may_send_for_ever: compilation.may_send_for_ever,
            has_supplied_group: compilation.kind == ClientKind::Consumer && !names_group,
            notes: compilation.customs.notes.clone(),
            calls: compilation.calls.clone(),
            demos: compilation.demos.clone(),
            compilation: Some(compilation),
            ..self
        }
    }

    fn with_errors(self, errors: Vec<CompileError>) -> JavaCheck {
        let is_parsed = with_library(|library| library.read(&self.sources).is_ok()).unwrap_or(true);
        let is_excerpt = self
            .sources
            .first()
            .is_some_and(|program| Outline::of_text(&program.text).lacks_imports());
        let causes = errors
            .iter()
            .map(|error| cause_of(error, is_parsed, is_excerpt))
            .collect();
        JavaCheck { errors, causes, ..self }
    }
}

fn declares_props(source: &Source) -> bool {
    let outline = Outline::of_text(&source.text);
    outline
        .items
        .iter()
        .any(|item| item.name == "props" && item.is_variable())
}

/// The first source, followed by those of the others that it depends on.
pub(crate) fn needed(all: &mut [Source]) -> Vec<Source> {
    // A set-up that has only classes is not needed: a page's set-up blocks are also among the sources, where those
    // classes are found.
    for source in all.iter_mut() {
        if is_only_classes(&source.setup) {
            source.setup.clear();
        }
    }

    match all.split_first() {
        Some((program, others)) => OtherListings::new(others).with_dependencies(program),
        None => vec![Source::default()],
    }
}
