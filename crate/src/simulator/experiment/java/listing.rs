//! Checks a Java listing for the page and for `steplog run`, and prepares it to run.
//!
//! A *listing* is one piece of Java source. It may be one of several in a text, such as a chapter, and can use the
//! classes of the others.
//!
//! A name that the listing uses without declaring it is *supplied*. The compiler always supplies the *customary* names,
//! such as `props` and `producer`. If the listing still does not compile, [`supply`] looks for declarations of the
//! other names, and stores them with the listing's [`Source`].

use std::sync::Arc;

use serde::Serialize;

use super::Config;
use super::calls::ResolvedCall;
use super::compiler::{Compilation, compile};
use super::demos::Demo;
use super::library::with_library;
use super::limits::{ErrorCause, FailedListing, cause_of};
use super::settings::ListedSetting;
use super::supply::{Supplied, SuppliedName, supply};
use crate::basics::message::{Message, message};
use crate::java::{CompileError, DependencyResolver, Outline, Source, is_only_classes};
use crate::simulator::script::ClientKind;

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
    has_endless_loop: bool,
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
        let earlier_count = 0;
        JavaCheck::with_context(sources, Some(earlier_count))
    }

    /// Checks a listing of a text. The first of `all` is the program. It is followed by the `earlier_count` listings
    /// that precede it in the text, the nearest first, and then by any others.
    ///
    /// If `earlier_count` is `None`, the program gets only the customary names, as an experiment's program does. With
    /// any number, even 0, other names that it lacks are supplied too.
    pub(crate) fn with_context(mut all: Vec<Source>, earlier_count: Option<usize>) -> JavaCheck {
        let supplied_before = take_supplied(&mut all);
        let mut check = JavaCheck { sources: used_sources(&mut all), ..JavaCheck::default() };
        let mut compiled = compile(&check.sources, &Config::new());

        if compiled.is_err()
            && let Some(earlier_count) = earlier_count
            && let Some(Supplied { sources, names, errors }) = supply_names(&all, earlier_count, &supplied_before)
        {
            check.sources = sources;
            check.supplied = names;
            compiled = if errors.is_empty() { compile(&check.sources, &Config::new()) } else { Err(errors) };
        }

        let compilation = match compiled {
            Ok(compilation) => compilation,
            Err(errors) => return check.with_errors(errors),
        };

        // The reader may expect `props` to be those of an earlier listing. A note says that they are not.
        let mut earlier_listings = all.iter().skip(1).take(earlier_count.unwrap_or(0));
        let uses_props = compilation.customs.names.contains(&"props") && compilation.kind != ClientKind::Admin;
        let hides_props = uses_props && earlier_listings.any(declares_props);

        let mut check = check.with_compilation(compilation);
        if hides_props {
            check.notes.push(message!("fragment-other-props"));
        }
        check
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
            has_endless_loop: compilation.has_endless_loop,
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
        let listing = FailedListing { is_parsed, is_excerpt };
        let causes = errors.iter().map(|error| cause_of(error, listing)).collect();
        JavaCheck { errors, causes, ..self }
    }
}

/// Removes and returns the declarations that an earlier check has supplied, so that they can be supplied anew. The
/// classes among them are appended to `all`, as sources of their own.
fn take_supplied(all: &mut Vec<Source>) -> Vec<String> {
    let mut supplied = Vec::new();
    for source in all.iter_mut() {
        supplied.append(&mut source.supplied);
    }

    let no_setup = "";
    let classes = supplied.iter().filter(|code| is_only_classes(code));
    all.extend(classes.map(|code| Source::new("Listing.java".into(), code, no_setup)));
    supplied
}

/// Tries to declare the names that the first of `all` lacks.
fn supply_names(all: &[Source], earlier_count: usize, supplied_before: &[String]) -> Option<Supplied> {
    let (program, others) = all.split_first()?;
    with_library(|library| supply(library, program, &DependencyResolver::new(others), earlier_count, supplied_before))
        .ok()?
}

fn declares_props(source: &Source) -> bool {
    let outline = Outline::of_text(&source.text);
    outline
        .items
        .iter()
        .any(|item| item.name == "props" && item.is_variable())
}

/// The first source, followed by those of the others that it depends on.
///
/// A source's *set-up* is hidden code that runs before it. If a set-up has only classes, it is cleared in `all`. The
/// classes are not lost: a page also passes each set-up block as a source of its own.
pub(crate) fn used_sources(all: &mut [Source]) -> Vec<Source> {
    for source in all.iter_mut() {
        if is_only_classes(&source.setup) {
            source.setup.clear();
        }
    }

    match all.split_first() {
        Some((program, others)) => DependencyResolver::new(others).with_dependencies(program),
        None => vec![Source::default()],
    }
}
