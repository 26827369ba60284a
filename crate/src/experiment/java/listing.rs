//! Prepares one listing among others to run, for the page and for `steplog run`.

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
    /// One for each error.
    causes: Vec<ErrorCause>,
    calls: Vec<ResolvedCall>,
    /// Whether it has a `main`, statements or tests.
    can_run: bool,
    takes_arguments: bool,
    /// The customary names that it uses.
    customary: Vec<String>,
    /// The other names that it got.
    pub(crate) supplied: Vec<SuppliedName>,
    pub(crate) settings: Vec<ListedSetting>,
    /// Why a client would refuse those settings.
    pub(crate) mistakes: Vec<Message>,
    pub(crate) notes: Vec<Message>,
    changes_groups: bool,
    may_send_for_ever: bool,
    /// It has a consumer, and names no group of its own.
    has_supplied_group: bool,
    demos: Vec<Demo>,
    /// `None` if it has errors.
    #[serde(skip)]
    pub(crate) compilation: Option<Arc<Compilation>>,
}

impl JavaCheck {
    /// The first source is the program, and the others have only classes for it.
    pub fn of(sources: Vec<Source>) -> JavaCheck {
        JavaCheck::in_text(sources, Some(0))
    }

    /// The first source is the program. The next `earlier` ones precede it in a text, the nearest first. Without that
    /// number it gets only the customary names, as an experiment's program does.
    pub(crate) fn in_text(mut all: Vec<Source>, earlier: Option<usize>) -> JavaCheck {
        let previous = Vec::from_iter(all.iter_mut().flat_map(|source| std::mem::take(&mut source.supplied)));
        let adopted = previous.iter().filter(|code| is_only_classes(code));
        all.extend(adopted.map(|code| Source::new("Listing.java".into(), code, "")));
        let mut check = JavaCheck { sources: needed(&mut all), ..JavaCheck::default() };
        let mut compiled = compile(&check.sources, &Config::new());
        if let (Err(_), Some(earlier), [own, others @ ..]) = (&compiled, earlier, &all[..])
            && let Ok(Some(result)) =
                with_library(|library| supply(library, own, &OtherListings::new(others), earlier, &previous))
        {
            check.sources = result.sources;
            check.supplied = result.names;
            compiled =
                if result.errors.is_empty() { compile(&check.sources, &Config::new()) } else { Err(result.errors) };
        }
        let declares_props = |source: &Source| {
            Outline::of_text(&source.text)
                .items
                .iter()
                .any(|it| it.name == "props" && it.is_variable())
        };
        let hides_props = compiled
            .as_ref()
            .is_ok_and(|done| done.customs.names.contains(&"props") && done.kind != ClientKind::Admin)
            && all.iter().skip(1).take(earlier.unwrap_or(0)).any(declares_props);
        match compiled {
            Ok(done) => JavaCheck {
                can_run: done.can_run,
                takes_arguments: done.takes_arguments,
                customary: done.customs.names.iter().map(|name| name.to_string()).collect(),
                settings: done.settings.clone(),
                mistakes: done.mistakes.clone(),
                changes_groups: done.changes_groups,
                may_send_for_ever: done.may_send_for_ever,
                has_supplied_group: done.kind == ClientKind::Consumer
                    && !done.own_keys.iter().any(|key| key == "group.id"),
                notes: done
                    .customs
                    .notes
                    .iter()
                    .cloned()
                    .chain(hides_props.then(|| message!("fragment-other-props")))
                    .collect(),
                calls: done.calls.clone(),
                demos: done.demos.clone(),
                compilation: Some(done),
                ..check
            },
            Err(errors) => {
                let is_parsed = with_library(|library| library.read(&check.sources).is_ok()).unwrap_or(true);
                let is_excerpt = check
                    .sources
                    .first()
                    .is_some_and(|own| Outline::of_text(&own.text).lacks_imports());
                let causes = errors
                    .iter()
                    .map(|error| cause_of(error, is_parsed, is_excerpt))
                    .collect();
                JavaCheck { errors, causes, ..check }
            }
        }
    }
}

/// A page's set-up blocks are among the sources too, so their classes can be found there.
pub(crate) fn needed(all: &mut [Source]) -> Vec<Source> {
    all.iter_mut()
        .filter(|source| is_only_classes(&source.setup))
        .for_each(|source| source.setup.clear());
    all.split_first()
        .map_or_else(|| vec![Source::default()], |(own, others)| OtherListings::new(others).with_dependencies(own))
}
