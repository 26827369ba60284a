//! Declares the names that a listing uses without declaring them.
//!
//! For example, a listing may call `consumer.subscribe(topics)`, where `topics` is declared in an earlier listing of
//! the text, or nowhere. The customary names, which are common ones such as `props` and `producer`, are left to
//! [`super::customary`].
//!
//! The compiler's errors name what is unresolved. [`Supplier`] works through them in these steps:
//!
//! 1. `declare_all` takes one unresolved name at a time.
//! 2. `candidates` lists the declarations that may suit it: first a copy from an [`earlier`] listing, then the guesses
//!    of [`samples`], and last a placeholder with a dummy value.
//! 3. `best_trial` compiles the listing with each candidate, and keeps the one that causes the least trouble. A
//!    candidate may itself lack names, so `declare_dependencies` repeats steps 2 and 3 for those. For example, a copy
//!    of `topics = List.of(topic)` needs `topic`, which is then declared before it.
//! 4. [`outcome`] decides which declarations stay. An invented value must not decide what the program does, so such a
//!    declaration is only *offered*: the name stays an error, whose correction adds the declaration to the listing.
//!
//! A *handler* is a generated method that prints its arguments. It stands for a method such as `process(record)`.

mod earlier;
mod flags;
mod outcome;
mod samples;

use serde::Serialize;

use self::samples::Samples;
use super::customary::{Analysis, NAMES, client_kind};
use crate::basics::spelling::is_typo;
use crate::java::{
    CompileError, DependencyResolver, Library, Outline, Position, ReferenceKind, Role, Source, Unresolved,
};

/// Limits the work for one listing: the tokens that all checks together may process. Each check counts the tokens of
/// its sources, plus [`LIBRARY_TOKENS`] for the library.
const TOKENS_MAX: usize = 120_000;
const LIBRARY_TOKENS: usize = 2_000;
/// The index of the listing itself among the sources of a check. The other listings that it needs follow it.
const MAIN_SOURCE: usize = 0;
/// The index of the nearest listing in [`Supplier::other_outlines`]. A search that starts there covers them all.
const NEAREST_LISTING: usize = 0;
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
    #[serde(skip)]
    pub is_invented_data: bool,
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
    /// Code that is copied from another listing.
    Copied {
        /// The copy may itself lack names. Their declarations are first searched for from the listing with this index
        /// on, which is the listing that the copy came from, or else [`NEAREST_LISTING`].
        search_start: usize,
        /// A copied variable's initializer must not use a client, since that would repeat a send or a poll.
        is_variable: bool,
    },
    /// Something that behaves as the real thing, such as a client, a handler or polled records.
    /// This is unrelated to the customary names. It is named after the kind `usual` in `samples.txt`.
    Usual,
    /// A made-up value. It is used only if it does not decide a branch.
    Invented,
    /// An invented value that a client can pass on to the cluster, such as a name, an offset or a record's value.
    InventedData,
    /// A dummy value that only lets the compiler get further. It is never used, only offered to the reader.
    Placeholder,
}

#[derive(Clone)]
struct Declaration {
    name: String,
    candidate: Candidate,
    /// The error that the listing has without this declaration. `None` if [`Supplier::add`] made the declaration.
    error: Option<CompileError>,
}

/// Where a declaration goes among the others, and how its candidates are found and judged.
#[derive(Clone, Copy)]
struct Insertion<'e> {
    /// The declaration's index in [`Supplier::declarations`].
    position: usize,
    /// The index in [`Supplier::other_outlines`] at which the search for code to copy starts. If that search finds
    /// nothing, all listings are searched.
    search_start: usize,
    /// The errors that existed without the declaration. They do not count against a candidate.
    known_errors: &'e [CompileError],
}

/// The state that would result from accepting a candidate.
struct Trial {
    declarations: Vec<Declaration>,
    analysis: Analysis,
}

struct Supplier<'a> {
    library: &'a Library,
    listing: &'a Source,
    outline: &'a Outline<'a>,
    others: &'a DependencyResolver<'a>,
    /// The declarations that were supplied to the listing before the reader edited it.
    supplied_before_edit: &'a [String],
    other_outlines: Vec<Outline<'a>>,
    /// How many of `others`, from the first on, precede the listing in its text.
    earlier_count: usize,
    samples: Samples<'a>,
    /// What has been supplied so far. Each declaration follows those that it uses.
    declarations: Vec<Declaration>,
    /// The line number at which the supplied declarations begin in the listing's source.
    first_line: u32,
    tokens_left: usize,
}

/// Declares the names that `listing` lacks. Returns `None` after a syntax error.
///
/// `others` begins with the `earlier_count` listings that precede this one in the text, the nearest first.
pub(super) fn supply(
    library: &Library,
    listing: &Source,
    others: &DependencyResolver<'_>,
    earlier_count: usize,
    supplied_before_edit: &[String],
) -> Option<Supplied> {
    let outline = &library.read(std::slice::from_ref(listing)).ok()?.outlines.pop()?;
    let other_outlines = others
        .sources
        .iter()
        .map(|source| Outline::of_text(&source.text))
        .collect();
    let mut supplier = Supplier {
        library,
        listing,
        outline,
        others,
        supplied_before_edit,
        other_outlines,
        earlier_count: earlier_count.min(others.sources.len()),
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

/// Whether a declaration or a correction could remove the error.
fn is_fixable(error: &CompileError) -> bool {
    error.unresolved.is_some() || error.correction.is_some()
}

/// The first error that is neither fixable nor among the `known_errors`.
fn new_error<'a>(analysis: &'a Analysis, known_errors: &[CompileError]) -> Option<&'a CompileError> {
    analysis
        .errors
        .iter()
        .find(|error| !is_fixable(error) && !known_errors.contains(error))
}

/// Whether the listing has an unresolved name at this position.
fn is_unresolved_at(analysis: &Analysis, at: Position) -> bool {
    analysis
        .errors
        .iter()
        .any(|error| error.source == MAIN_SOURCE && error.at() == at && error.unresolved.is_some())
}

/// The next error whose name should be declared. `tried` has the errors that this function returned before.
fn next_unresolved<'a>(analysis: &'a Analysis, tried: &[CompileError]) -> Option<&'a CompileError> {
    let mut first_waiting = None;
    for error in &analysis.errors {
        let Some(name) = error.unresolved.as_deref() else { continue };
        if tried.iter().any(|other| lack_same_name(error, other)) {
            continue;
        }

        if !must_wait(name) {
            return Some(error);
        }
        if first_waiting.is_none() {
            first_waiting = Some(error);
        }
    }
    first_waiting
}

/// Whether two errors are about the same unresolved variable or method of the same source.
fn lack_same_name(a: &CompileError, b: &CompileError) -> bool {
    let (Some(name_a), Some(name_b)) = (&a.unresolved, &b.unresolved) else { return false };
    a.source == b.source && name_a.name == name_b.name && name_a.is_method == name_b.is_method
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
        if source != MAIN_SOURCE {
            return None;
        }

        let mut lines_to_skip = line.checked_sub(self.first_line)? as usize;
        for (index, declaration) in self.declarations.iter().enumerate() {
            let line_count = declaration.candidate.code.split('\n').count();
            if lines_to_skip < line_count {
                return Some(index);
            }
            lines_to_skip -= line_count;
        }
        None
    }

    fn has_declared(&self, name: &str) -> bool {
        self.declarations.iter().any(|declaration| declaration.name == name)
    }

    /// Appends a declaration without trying it first.
    fn add(&mut self, name: &str, code: String, origin: Origin) {
        let candidate = Candidate { code, origin, is_certain: true };
        self.declarations
            .push(Declaration { name: name.to_owned(), candidate, error: None });
    }

    /// Tries each unresolved name once, and returns the last analysis.
    ///
    /// Before that, `producer` and `consumer` are declared if the listing's records are not of strings. When no name is
    /// left, [`Self::widen_handle`] may fix one more error, after which the compiler may find further names.
    fn declare_all(&mut self) -> Option<Analysis> {
        for (name, code) in self.samples.retyped_clients() {
            self.add(name, code, Origin::Usual);
        }

        let mut analysis = self.check()?;
        let mut tried = Vec::new();
        self.samples.has_tests = analysis.tests.is_some();

        loop {
            if let Some(error) = next_unresolved(&analysis, &tried) {
                tried.push(error.clone());
                if let Some(improved) = self.resolve(error, &analysis.errors) {
                    analysis = improved;
                }
            } else if let Some(improved) = self.widen_handle(&analysis) {
                analysis = improved;
            } else {
                return Some(analysis);
            }
        }
    }

    /// Adds declarations that resolve the name in `error`, and returns the analysis with them. If none fit, it adds
    /// nothing.
    fn resolve(&mut self, error: &CompileError, known_errors: &[CompileError]) -> Option<Analysis> {
        if error.source != MAIN_SOURCE {
            return self.adopt_classes(error.source);
        }

        let at_end = Insertion { position: self.declarations.len(), search_start: NEAREST_LISTING, known_errors };
        let trial = self.best_trial(error, at_end)?;
        self.declarations = trial.declarations;
        Some(trial.analysis)
    }

    /// Supplies a `handle` that takes any arguments, if that fixes an error. The customary one takes only a record.
    fn widen_handle(&mut self, analysis: &Analysis) -> Option<Analysis> {
        let uses_customary_handle = self.outline.needs("handle") && !self.has_declared("handle");
        // A handler that accepts anything could make a test pass.
        if !uses_customary_handle || self.samples.has_tests {
            return None;
        }
        // No error counts as known, so this is the first one that no declaration or correction can fix.
        let unfixable = new_error(analysis, &[])?;

        let no_receiver = "";
        self.add("handle", format!("static {}", samples::handler("handle", no_receiver)), Origin::Usual);
        let improved = self.check().filter(|widened| !widened.errors.contains(unfixable));
        if improved.is_none() {
            self.declarations.pop();
        }
        improved
    }

    /// Copies the classes of another listing into this one, so that the names which they lack can be supplied too.
    fn adopt_classes(&mut self, source: usize) -> Option<Analysis> {
        let other = self.sources().into_iter().nth(source)?;
        let saved = self.declarations.clone();
        let origin = Origin::Copied { search_start: NEAREST_LISTING, is_variable: false };
        for part in &Outline::of_text(&other.text).parts {
            if let Some(name) = part.class().filter(|name| !self.outline.declares(name)) {
                self.add(name, part.text.trim().to_owned(), origin);
            }
        }

        let first_class = Insertion { position: saved.len(), search_start: NEAREST_LISTING, known_errors: &[] };
        let analysis = self.declare_dependencies(first_class);
        if analysis.is_none() {
            self.declarations = saved;
        }
        analysis
    }

    /// Tries the candidates for the name in `error`, and returns the best result. `self.declarations` stays as it was.
    ///
    /// A candidate that causes no new error is taken at once. Otherwise the plausible candidate that gets the compiler
    /// furthest wins: the one whose first new error is latest in the text.
    fn best_trial(&mut self, error: &CompileError, insertion: Insertion<'_>) -> Option<Trial> {
        let name = error.unresolved.as_deref()?;
        // The name is lacked either by the listing's own text, or by a declaration that was supplied for it.
        let is_in_listing = self.declaration_at(error.source, error.line).is_none();
        // The reader cannot see supplied code, so an error in it is shown at the start of the listing.
        let shown = if is_in_listing { error.clone() } else { CompileError { line: 1, column: 1, ..error.clone() } };

        let mut best = None;
        let mut best_error_at = None;
        for candidate in self.candidates(error, name, insertion.search_start, is_in_listing) {
            // A placeholder is the last resort.
            if candidate.origin == Origin::Placeholder && best.is_some() {
                break;
            }

            let is_certain = candidate.is_certain;
            let declaration = Declaration { name: name.name.clone(), candidate, error: Some(shown.clone()) };
            let Some(trial) = self.try_declaration(declaration, insertion) else { continue };
            // The candidate is useless if the name is still unresolved.
            if is_in_listing && is_unresolved_at(&trial.analysis, error.at()) {
                continue;
            }

            let new_error_at = new_error(&trial.analysis, insertion.known_errors).map(CompileError::at);
            let Some(new_error_at) = new_error_at else { return Some(trial) };
            // A new error on the line of the use, or before it, suggests that a guessed candidate has the wrong type.
            let is_plausible = is_certain || new_error_at.line > error.line;
            let gets_further = best_error_at.is_none_or(|best_at| new_error_at > best_at);
            if is_plausible && gets_further {
                best = Some(trial);
                best_error_at = Some(new_error_at);
            }
        }
        best
    }

    /// Checks the listing with one more declaration and its dependencies. `self.declarations` stays as it was.
    fn try_declaration(&mut self, declaration: Declaration, mut insertion: Insertion<'_>) -> Option<Trial> {
        if let Origin::Copied { search_start, .. } = declaration.candidate.origin {
            insertion.search_start = search_start;
        }

        let saved = self.declarations.clone();
        self.declarations.insert(insertion.position, declaration);
        let analysis = self.declare_dependencies(insertion);
        let declarations = std::mem::replace(&mut self.declarations, saved);

        Some(Trial { declarations, analysis: analysis? })
    }

    /// Declares the names that a newly inserted declaration itself lacks, and returns the analysis with them.
    ///
    /// Returns `None` if the new declaration is invalid, or is a copied variable that would use a client. The caller
    /// must then restore `self.declarations`.
    fn declare_dependencies(&mut self, mut insertion: Insertion<'_>) -> Option<Analysis> {
        let mut analysis = self.check()?;
        while let Some(error) = self.first_error_in(&analysis, insertion.position) {
            let trial = self.best_trial(error, insertion)?;
            // The dependencies go before the new declaration, so its index grows by their number.
            insertion.position += trial.declarations.len() - self.declarations.len();
            self.declarations = trial.declarations;
            analysis = trial.analysis;
        }

        let origin = self.declarations.get(insertion.position)?.candidate.origin;
        let is_copied_variable = matches!(origin, Origin::Copied { is_variable: true, .. });
        if is_copied_variable && self.uses_client(&analysis, insertion.position) {
            return None;
        }
        Some(analysis)
    }

    /// The first error in the code of the declaration at `index`.
    fn first_error_in<'e>(&self, analysis: &'e Analysis, index: usize) -> Option<&'e CompileError> {
        analysis
            .errors
            .iter()
            .find(|error| self.declaration_at(error.source, error.line) == Some(index))
    }

    /// Whether the declaration at `index` uses a client, also through the methods and classes that it calls.
    fn uses_client(&self, analysis: &Analysis, index: usize) -> bool {
        let references = &analysis.usage.references;
        let has_other_clients = references
            .iter()
            .any(|reference| reference.source != MAIN_SOURCE && client_kind(&reference.owner).is_some());

        // For each declaration, whether it uses a client. One pass is enough, because the references are in the order
        // of the text, and a declaration follows those that it uses.
        let mut is_client_user = vec![false; self.declarations.len()];
        for reference in references {
            let Some(user) = self.declaration_at(reference.source, reference.at.line) else { continue };
            let leads_to_client = match reference.declared_at {
                // A customary name.
                Some(_) if reference.is_to_context() => matches!(&*reference.name, "producer" | "consumer"),
                // A name of the same source, which another supplied declaration may declare.
                Some(at) => self
                    .declaration_at(MAIN_SOURCE, at.line)
                    .is_some_and(|used| is_client_user[used]),
                // A member of the library.
                None if reference.is_to_library => client_kind(&reference.owner).is_some(),
                // A member of another listing. Which of its methods use its clients is not known, so any call counts.
                None => reference.kind == ReferenceKind::Call && has_other_clients,
            };
            is_client_user[user] |= leads_to_client;
        }
        is_client_user[index]
    }

    /// The known name that an unresolved one is probably a typo of: a name in the listing, a customary name, or one of
    /// the [`KNOWN_CALLS`].
    fn intended_name<'n>(&self, unresolved: &'n Unresolved) -> Option<&'n str> {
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
        search_start: usize,
        is_in_listing: bool,
    ) -> Vec<Candidate> {
        if is_in_listing && self.is_out_of_scope(error, name) {
            return Vec::new();
        }

        // A method may be declared in any listing, also a later one. A variable must come from an earlier listing.
        let listing_count = if name.is_method { self.other_outlines.len() } else { self.earlier_count };
        let listings = &self.other_outlines[..listing_count];
        let samples = self.samples.suiting(name);
        // The search begins at `search_start`, and then covers all listings. An editor that does not have the other
        // listings keeps the copy that was supplied before the edit.
        let copy = earlier::declaration(listings, search_start, name)
            .or_else(|| earlier::declaration(listings, NEAREST_LISTING, name))
            .or_else(|| earlier::kept(self.supplied_before_edit, &samples, name));
        let mut candidates = Vec::from_iter(copy);

        // Nothing is invented for a typing mistake.
        if self.intended_name(name).is_some() {
            return candidates;
        }
        candidates.extend(samples);
        if is_in_listing && name.role != Role::Class {
            candidates.push(self.samples.placeholder(name));
        }
        candidates
    }

    /// Whether the listing declares this variable itself, but uses it outside its scope.
    fn is_out_of_scope(&self, error: &CompileError, name: &Unresolved) -> bool {
        error.source == MAIN_SOURCE && !name.is_method && self.outline.means_own_variable(&name.name, error.at())
    }
}
