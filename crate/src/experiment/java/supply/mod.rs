//! Declares the names that a listing uses without declaring them, other than the customary ones.
//!
//! For example, a listing may call `consumer.subscribe(topics)`, where `topics` is declared in an earlier listing of
//! the text, or nowhere.
//!
//! [`Supplier`] takes one unresolved name at a time, and tries declarations for it until the compiler accepts one. It
//! first tries a copy from an [`earlier`] listing, and then the [`samples`] that suit the name's use. A declaration may
//! itself lack names, which are declared in the same way.
//!
//! An invented value must not decide what the program does. Such a declaration is not used: the name stays an error,
//! and the declaration is offered to the reader as a correction.
//!
//! Among the sources of a check, the listing always has the index 0.

mod earlier;
mod flags;
mod samples;

use serde::Serialize;

use self::samples::Samples;
use super::customary::{Analysis, NAMES, client_kind};
use crate::java::{
    CompileError, Correction, Library, OtherListings, Outline, Position, ReferenceKind, Role, Source, Unresolved,
    offer_repair,
};
use crate::message::message;
use crate::sorting::SharedSort;
use crate::spelling::is_typo;

/// Limits the work for one listing: the tokens that all checks together may process. Each check counts the tokens of
/// its sources, plus [`LIBRARY_TOKENS`] for the library.
const TOKENS_MAX: usize = 120_000;
const LIBRARY_TOKENS: usize = 2_000;
/// Methods that a listing may call without their receiver by mistake. No handler is supplied for them.
const KNOWN_CALLS: [&str; 6] = [
    "consumer.commitSync",
    "consumer.commitAsync",
    "consumer.subscribe",
    "consumer.poll",
    "consumer.seek",
    "Thread.sleep",
];

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub(crate) struct SuppliedName {
    pub name: String,
    pub is_from_earlier: bool,
    pub invents_topic: bool,
    pub code: String,
}

pub(super) struct Supplied {
    pub sources: Vec<Source>,
    pub names: Vec<SuppliedName>,
    pub errors: Vec<CompileError>,
}

/// A declaration that may suit an unresolved name.
#[derive(Clone)]
struct Candidate {
    code: String,
    origin: Origin,
    /// Whether the name alone shows that this is the right declaration. An error where the name is used is then a
    /// mistake in the listing, and no reason to reject the candidate.
    is_certain: bool,
}

/// Where a candidate's value comes from, which decides whether it may be used.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// A copy from the other listing with this index. A copied variable's initializer must not use a client, since that
    /// would repeat a send or a poll.
    Earlier { index: usize, is_variable: bool },
    /// Something that behaves as the real thing, such as a client, a handler or polled records.
    Usual,
    /// A made-up value. It is used only if it does not decide a branch.
    Invented,
    /// An invented value that contains a topic's name.
    InventedTopic,
    /// A dummy value that only lets the compiler get further. It is never used, only offered to the reader.
    Placeholder,
}

#[derive(Clone)]
struct Declaration {
    name: String,
    candidate: Candidate,
    /// The error that the listing has without this declaration.
    error: Option<CompileError>,
}

/// A candidate after which the listing still has a new error.
struct Attempt {
    error_at: Position,
    analysis: Analysis,
    declarations: Vec<Declaration>,
}

struct Supplier<'a> {
    library: &'a Library,
    listing: &'a Source,
    outline: &'a Outline<'a>,
    others: &'a OtherListings<'a>,
    /// The declarations that were supplied to the listing before the reader edited it.
    previous: &'a [String],
    /// The outlines of `others`.
    outlines: Vec<Outline<'a>>,
    /// How many of `others`, from the first on, precede the listing in its text.
    earlier: usize,
    samples: Samples<'a>,
    /// What has been supplied so far. Each declaration follows those that it uses.
    declarations: Vec<Declaration>,
    /// The line number at which the supplied declarations begin in the listing's source.
    first_line: u32,
    tokens_left: usize,
}

/// Declares the names that `listing` lacks. Returns `None` after a syntax error.
///
/// The first `earlier` of the others precede the listing, the nearest first.
pub(super) fn supply(
    library: &Library,
    listing: &Source,
    others: &OtherListings<'_>,
    earlier: usize,
    previous: &[String],
) -> Option<Supplied> {
    let outline = &library.read(std::slice::from_ref(listing)).ok()?.outlines.pop()?;
    let outlines = others
        .sources
        .iter()
        .map(|source| Outline::of_text(&source.text))
        .collect();
    let mut supplier = Supplier {
        library,
        listing,
        outline,
        others,
        previous,
        outlines,
        earlier: earlier.min(others.sources.len()),
        samples: Samples::new(outline),
        declarations: Vec::new(),
        first_line: listing.first_supplied_line(),
        tokens_left: TOKENS_MAX,
    };

    // A file with its imports claims to be whole, so a name that it lacks is a mistake.
    let analysis = if outline.lacks_imports() { supplier.declare_all() } else { supplier.check() };
    Some(supplier.finish(analysis?))
}

/// The first line of `code`, with an ellipsis if more follow.
pub(crate) fn first_line(code: &str) -> String {
    match code.split_once('\n') {
        Some((first, _)) => format!("{first} …"),
        None => code.to_owned(),
    }
}

/// The first error that is not in `before`, and that neither a declaration nor a correction would remove.
fn new_error<'a>(analysis: &'a Analysis, before: &[CompileError]) -> Option<&'a CompileError> {
    analysis
        .errors
        .iter()
        .find(|error| error.unresolved.is_none() && error.correction.is_none() && !before.contains(error))
}

/// Whether other names should be declared before this one, because its type is not yet known.
///
/// In `total = price(order)`, the type of `total` is known only after `price` has been declared.
fn must_wait(name: &Unresolved) -> bool {
    name.role == Role::Unreached || (name.role == Role::Assigned && name.wanted.is_empty())
}

/// The call in [`KNOWN_CALLS`] whose method's name matches `name`.
fn known_call(name: &str, matches: fn(&str, &str) -> bool) -> Option<&'static str> {
    KNOWN_CALLS
        .into_iter()
        .find(|call| call.split_once('.').is_some_and(|(_, method)| matches(name, method)))
}

impl Supplier<'_> {
    /// The listing with the declarations so far, and the other listings that it needs.
    fn sources(&self) -> Vec<Source> {
        let supplied = self
            .declarations
            .iter()
            .map(|declaration| declaration.candidate.code.clone())
            .collect();
        self.others
            .with_dependencies(&Source { supplied, ..self.listing.clone() })
    }

    /// Checks the sources. Returns `None` if they cannot be parsed, or if the budget is used up.
    fn check(&mut self) -> Option<Analysis> {
        self.tokens_left = self.tokens_left.checked_sub(LIBRARY_TOKENS)?;
        let sources = self.sources();
        let listings = self.library.read(&sources).ok()?;
        let tokens = listings.outlines.iter().map(|outline| outline.tokens.len()).sum();
        self.tokens_left = self.tokens_left.saturating_sub(tokens);
        Some(Analysis::of(&listings))
    }

    /// The index of the declaration that contains a line.
    fn declaration_at(&self, source: usize, line: u32) -> Option<usize> {
        if source != 0 {
            return None;
        }

        let mut offset = line.checked_sub(self.first_line)? as usize;
        for (index, declaration) in self.declarations.iter().enumerate() {
            let lines = declaration.candidate.code.split('\n').count();
            if offset < lines {
                return Some(index);
            }
            offset -= lines;
        }
        None
    }

    fn has_declared(&self, name: &str) -> bool {
        self.declarations.iter().any(|declaration| declaration.name == name)
    }

    fn add(&mut self, name: &str, code: String, origin: Origin) {
        let candidate = Candidate { code, origin, is_certain: true };
        self.declarations
            .push(Declaration { name: name.to_owned(), candidate, error: None });
    }

    /// Tries each unresolved name once, and returns the last analysis.
    fn declare_all(&mut self) -> Option<Analysis> {
        for (name, code) in self.samples.retyped_clients() {
            self.add(name, code, Origin::Usual);
        }

        let mut analysis = self.check()?;
        let mut tried = Vec::new();
        self.samples.has_tests = analysis.tests.is_some();

        loop {
            let key = |error: &CompileError, name: &Unresolved| (error.source, name.name.clone(), name.is_method);
            let unresolved = analysis
                .errors
                .iter()
                .filter_map(|error| Some((error, error.unresolved.as_deref()?)));
            let untried = unresolved.filter(|(error, name)| !tried.contains(&key(error, name)));
            // `false` sorts first, so the names that must wait come last.
            let Some((error, name)) = untried.min_by_key(|(_, name)| must_wait(name)) else {
                match self.widen_handle(&analysis) {
                    Some(widened) => analysis = widened,
                    None => return Some(analysis),
                }
                continue;
            };

            tried.push(key(error, name));
            let is_in_other_listing = error.source > 0;
            let next = if is_in_other_listing {
                self.adopt_classes(error.source)
            } else {
                self.declare(error, self.declarations.len(), 0, &analysis.errors)
            };
            analysis = next.unwrap_or(analysis);
        }
    }

    /// Supplies a `handle` that takes any arguments, if that fixes an error. The customary one takes only a record.
    fn widen_handle(&mut self, analysis: &Analysis) -> Option<Analysis> {
        let is_customary = self.outline.needs("handle") && !self.has_declared("handle");
        if !is_customary || self.samples.has_tests {
            return None;
        }
        let error = new_error(analysis, &[])?;

        self.add("handle", format!("static {}", samples::handler("handle", "")), Origin::Usual);
        let next = self.check().filter(|next| !next.errors.contains(error));
        if next.is_none() {
            self.declarations.pop();
        }
        next
    }

    /// Copies the classes of another listing into this one, so that the names which they lack can be supplied too.
    fn adopt_classes(&mut self, source: usize) -> Option<Analysis> {
        let other = self.sources().into_iter().nth(source)?;
        let saved = self.declarations.clone();
        for part in &Outline::of_text(&other.text).parts {
            if let Some(name) = part.class().filter(|name| !self.outline.declares(name)) {
                self.add(name, part.text.trim().to_owned(), Origin::Earlier { index: 0, is_variable: false });
            }
        }

        let next = self.with_needs(saved.len(), 0, &[]);
        if next.is_none() {
            self.declarations = saved;
        }
        next
    }

    /// Declares the name that `error` is about, at `index` among the declarations. Returns the analysis with that
    /// declaration, or `None` if no candidate fits.
    ///
    /// The other listings are searched from the index `nearest` on first. `before` are the errors that existed already.
    ///
    /// A candidate that causes no new error is taken at once. Otherwise the one that gets the compiler furthest wins:
    /// the one whose first new error is latest in the text.
    fn declare(
        &mut self,
        error: &CompileError,
        index: usize,
        nearest: usize,
        before: &[CompileError],
    ) -> Option<Analysis> {
        let name = error.unresolved.as_deref()?;
        let is_in_listing = self.declaration_at(error.source, error.line).is_none();
        // The reader cannot see supplied code, so an error in it is shown at the start of the listing.
        let shown = if is_in_listing { error.clone() } else { CompileError { line: 1, column: 1, ..error.clone() } };
        let saved = self.declarations.clone();

        let mut best: Option<Attempt> = None;
        for candidate in self.candidates(error, name, nearest, is_in_listing) {
            let Candidate { origin, is_certain, .. } = candidate;
            // A placeholder is the last resort.
            if origin == Origin::Placeholder && best.is_some() {
                break;
            }

            self.declarations.clone_from(&saved);
            self.declarations
                .insert(index, Declaration { name: name.name.clone(), candidate, error: Some(shown.clone()) });
            // The names that a copied declaration uses are searched from the listing that it came from.
            let nearest = if let Origin::Earlier { index: listing, .. } = origin { listing } else { nearest };
            let Some(analysis) = self.with_needs(index, nearest, before) else { continue };

            // The candidate is useless if the name is still unresolved at the same position.
            let is_same_use =
                |other: &CompileError| other.source == 0 && other.at() == error.at() && other.unresolved.is_some();
            if is_in_listing && analysis.errors.iter().any(is_same_use) {
                continue;
            }

            let Some(error_at) = new_error(&analysis, before).map(CompileError::at) else { return Some(analysis) };
            // A new error on the line of the use, or before it, suggests that a guessed candidate has the wrong type.
            let is_plausible = is_certain || error_at.line > error.line;
            if is_plausible && best.as_ref().is_none_or(|best| error_at > best.error_at) {
                best = Some(Attempt { error_at, analysis, declarations: self.declarations.clone() });
            }
        }

        self.declarations = saved;
        let best = best?;
        self.declarations = best.declarations;
        Some(best.analysis)
    }

    /// Declares the names that the new declaration at `index` itself lacks, and returns the analysis after that.
    ///
    /// Returns `None` if the new declaration is invalid, or is a copied variable that would use a client.
    fn with_needs(&mut self, mut index: usize, nearest: usize, before: &[CompileError]) -> Option<Analysis> {
        let mut analysis = self.check()?;
        while let Some(error) = analysis
            .errors
            .iter()
            .find(|error| self.declaration_at(error.source, error.line) == Some(index))
        {
            let count = self.declarations.len();
            analysis = self.declare(error, index, nearest, before)?;
            // The added declarations were inserted before this one, which has moved back.
            index += self.declarations.len() - count;
        }

        let is_copied_value =
            matches!(self.declarations.get(index)?.candidate.origin, Origin::Earlier { is_variable: true, .. });
        if is_copied_value && self.uses_client(&analysis, index) {
            return None;
        }
        Some(analysis)
    }

    /// Whether the declaration at `index` uses a client, also through the methods and classes that it calls.
    fn uses_client(&self, analysis: &Analysis, index: usize) -> bool {
        let references = &analysis.usage.references;
        let has_other_clients = references
            .iter()
            .any(|reference| reference.source > 0 && client_kind(&reference.owner).is_some());

        // For each declaration, whether it uses a client.
        let mut uses = vec![false; self.declarations.len()];
        // The references are in the order of the text, and a declaration follows those that it uses.
        for reference in references {
            let Some(user) = self.declaration_at(reference.source, reference.at.line) else { continue };
            uses[user] |= match reference.declared_at {
                // A customary name.
                Some(_) if reference.is_to_context() => matches!(&*reference.name, "producer" | "consumer"),
                // A name that another supplied declaration may declare.
                Some(at) => self.declaration_at(0, at.line).is_some_and(|other| uses[other]),
                // Which of another listing's methods use its clients is not known.
                None if !reference.is_to_library => reference.kind == ReferenceKind::Call && has_other_clients,
                // A member of the library.
                None => client_kind(&reference.owner).is_some(),
            };
        }
        uses[index]
    }

    /// The known name that an unresolved one is probably a typo of: a name in the listing, a customary name, or one of
    /// the [`KNOWN_CALLS`].
    fn meant<'n>(&self, unresolved: &'n Unresolved) -> Option<&'n str> {
        let name = &*unresolved.name;

        if let Some(similar) = unresolved.similar.iter().find(|similar| !self.has_declared(similar)) {
            // In `partitions.add(partition)`, `partitions` is a collection, and not a typo of `partition`.
            let is_filled_plural = name.strip_suffix('s') == Some(similar) && self.samples.is_filled(name);
            if !is_filled_plural {
                return Some(similar);
            }
        }

        for customary in NAMES {
            // `handle` is the only customary method that is suggested for a call.
            let is_same_kind = (customary == "handle") == unresolved.is_method;
            // A name that has a sample, such as `prop` or `LOG`, is a typo only if the listing also uses the customary
            // spelling.
            let may_be_typo = || self.outline.needs(customary) || !self.samples.knows(name);
            if is_same_kind && may_be_typo() && is_typo(name, customary) {
                return Some(customary);
            }
        }

        if !unresolved.is_method {
            return None;
        }
        known_call(name, str::eq).or_else(|| known_call(name, is_typo))
    }

    /// The declarations to try for a name, in order. `is_in_listing` is false for a name that supplied code lacks.
    fn candidates(
        &self,
        error: &CompileError,
        name: &Unresolved,
        nearest: usize,
        is_in_listing: bool,
    ) -> Vec<Candidate> {
        if is_in_listing && self.is_out_of_scope(error, name) {
            return Vec::new();
        }

        // A method may be declared in any listing, also a later one. A variable must come from an earlier listing.
        let listings = if name.is_method { &self.outlines[..] } else { &self.outlines[..self.earlier] };
        let found = earlier::declaration(listings, nearest, name).or_else(|| earlier::declaration(listings, 0, name));
        let samples = self.samples.suiting(name);
        let mut candidates = Vec::from_iter(found.or_else(|| earlier::kept(self.previous, &samples, name)));

        // Nothing is invented for a typing mistake.
        if self.meant(name).is_some() {
            return candidates;
        }
        candidates.extend(samples);
        if is_in_listing && name.role != Role::Class {
            candidates.push(self.samples.placeholder(name));
        }
        candidates
    }

    fn is_out_of_scope(&self, error: &CompileError, name: &Unresolved) -> bool {
        error.source == 0 && !name.is_method && self.outline.means_own_variable(&name.name, error.at())
    }

    /// Divides the declarations into those that stay, and those that are only offered along with their errors.
    fn finish(self, analysis: Analysis) -> Supplied {
        let is_usual = |line| {
            self.declaration_at(0, line)
                .is_some_and(|index| self.declarations[index].candidate.origin == Origin::Usual)
        };
        // The declarations whose values decide a branch of the program.
        let lines = analysis.usage.flow.deciding_lines(&is_usual);
        let deciding = Vec::from_iter(lines.into_iter().map(|line| self.declaration_at(0, line)));

        let mut names = Vec::new();
        let mut lacking = Vec::new();
        for (index, Declaration { name, candidate, error }) in self.declarations.iter().enumerate() {
            let is_only_offered = match candidate.origin {
                Origin::Placeholder => true,
                Origin::Invented | Origin::InventedTopic => deciding.contains(&Some(index)),
                Origin::Earlier { .. } | Origin::Usual => false,
            };
            if is_only_offered && let Some(error) = error {
                lacking.push((error.clone(), Some(candidate.code.clone())));
            } else {
                names.push(SuppliedName {
                    name: name.clone(),
                    is_from_earlier: matches!(candidate.origin, Origin::Earlier { .. }),
                    invents_topic: candidate.origin == Origin::InventedTopic,
                    code: candidate.code.clone(),
                });
            }
        }

        // A declaration that is only offered may have the wrong type, and so cause errors of its own. If there is one,
        // only the errors about unresolved names and those with a correction are kept.
        let has_placeholder = !lacking.is_empty();
        let remaining = analysis
            .errors
            .into_iter()
            .filter(|error| !has_placeholder || error.unresolved.is_some() || error.correction.is_some());
        lacking.extend(remaining.map(|error| (error, None)));
        lacking.shared_sort_by_key(|(error, _)| (error.source, error.at()));

        let sources = self.sources();
        Supplied { errors: offer_repair(&sources, self.with_advice(lacking)), sources, names }
    }

    /// Adds advice to the errors about unresolved names, and to the last one a correction that declares them all.
    ///
    /// Each error in `lacking` comes with the declaration to offer, if one has been tried.
    fn with_advice(&self, lacking: Vec<(CompileError, Option<String>)>) -> Vec<CompileError> {
        let mut errors = Vec::new();
        let mut offered = Vec::<(String, String)>::new();
        // The index in `errors` of the last error whose declaration is offered.
        let mut last = None;
        for (mut error, code) in lacking {
            let Some(name) = error.unresolved.take() else {
                errors.push(error);
                continue;
            };
            if name.role == Role::Class {
                errors.push(error);
                continue;
            }
            if offered.iter().any(|(known, _)| *known == name.name) {
                continue;
            }

            let missing = if name.is_method {
                message!("fragment-unknown-method", name = name.name)
            } else {
                message!("fragment-unknown-variable", name = name.name)
            };
            error.message = if self.is_out_of_scope(&error, &name) {
                message!("fragment-out-of-scope", missing)
            } else if let Some(nearest) = self.meant(&name) {
                message!("did-you-mean", message = missing, nearest)
            } else if error.source > 0 {
                message!("fragment-declare-there", missing)
            } else {
                let code = code.unwrap_or_else(|| self.samples.offer(&name));
                let advice = message!("fragment-declare", missing, code = first_line(&code));
                offered.push((name.name.clone(), code));
                last = Some(errors.len());
                advice
            };
            errors.push(error);
        }

        if let Some(last) = last {
            // The corrected text has the offered declarations between the listing's head and the rest of it.
            let (head, rest) = self.listing.text.split_at(self.outline.head_length());
            let code: String = offered.iter().flat_map(|(_, code)| [&**code, "\n"]).collect();
            let text = format!("{head}{}{code}{rest}", if head.is_empty() { "" } else { "\n" });
            errors[last].correction = Some(Correction {
                needs_edit: true,
                label: message!("fragment-add-declarations", count = offered.len()),
                text,
            });
        }
        errors
    }
}
