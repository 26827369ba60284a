//! Writes set-up for the names that a listing lacks and that are not customary.
//!
//! It takes one unresolved name at a time, and tries declarations for it until the compiler accepts one: first that of an
//! [`earlier`] listing, and then the [`samples`] that suit its use. What it must not invent is only offered.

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

/// Of all checks together. Each counts its tokens, and [`LIBRARY_TOKENS`] for the library's declarations.
const TOKENS_MAX: usize = 120_000;
const LIBRARY_TOKENS: usize = 2_000;
/// Called without a receiver, these are mistakes and no handlers.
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

#[derive(Clone)]
struct Candidate {
    code: String,
    origin: Origin,
    /// The name says so, and an error at its use is then the listing's.
    is_certain: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// From the listing with this index. A variable's value must not use a client, since that would repeat a send or a poll.
    Earlier { index: usize, is_variable: bool },
    /// Such as a client, a handler or polled records, which behave as the real thing.
    Usual,
    /// A value that must not decide a branch.
    Invented,
    /// The same, with a topic's name.
    InventedTopic,
    /// It only lets the compiler get further, and is offered to the reader.
    Placeholder,
}

#[derive(Clone)]
struct Declaration {
    name: String,
    candidate: Candidate,
    /// That of the listing, without the declaration.
    error: Option<CompileError>,
}

struct Supplier<'a> {
    library: &'a Library,
    own: &'a Source,
    outline: &'a Outline<'a>,
    others: &'a OtherListings<'a>,
    /// What the listing was given before an edit.
    previous: &'a [String],
    /// Of the others, of which the first so many are earlier.
    outlines: Vec<Outline<'a>>,
    earlier: usize,
    samples: Samples<'a>,
    /// Each after those that it uses.
    declarations: Vec<Declaration>,
    /// That of the first declaration.
    first_line: u32,
    tokens_left: usize,
}

/// `None` after a syntax error. The first `earlier` of the others precede the listing, the nearest first.
pub(super) fn supply(
    library: &Library,
    own: &Source,
    others: &OtherListings<'_>,
    earlier: usize,
    previous: &[String],
) -> Option<Supplied> {
    let outline = &library.read(std::slice::from_ref(own)).ok()?.outlines.pop()?;
    let outlines = others
        .sources
        .iter()
        .map(|source| Outline::of_text(&source.text))
        .collect();
    let earlier = earlier.min(others.sources.len());
    let samples = Samples::new(outline);
    let declarations = Vec::new();
    let mut supplier = Supplier {
        library,
        own,
        outline,
        others,
        previous,
        outlines,
        earlier,
        samples,
        declarations,
        first_line: own.first_supplied_line(),
        tokens_left: TOKENS_MAX,
    };
    // A file with its imports claims to be whole, so a name that it lacks is a mistake.
    let analysis = if outline.lacks_imports() { supplier.declare_all() } else { supplier.check() };
    Some(supplier.finish(analysis?))
}

/// With dots in place of the others.
pub(crate) fn first_line(code: &str) -> String {
    code.split_once('\n')
        .map_or_else(|| code.to_owned(), |(first, _)| format!("{first} …"))
}

/// The first error that no declaration or correction would remove, and that `before` did not have.
fn new_error<'a>(analysis: &'a Analysis, before: &[CompileError]) -> Option<&'a CompileError> {
    analysis
        .errors
        .iter()
        .find(|it| it.unresolved.is_none() && it.correction.is_none() && !before.contains(it))
}

impl Supplier<'_> {
    fn sources(&self) -> Vec<Source> {
        let supplied = self.declarations.iter().map(|it| it.candidate.code.clone()).collect();
        self.others
            .with_dependencies(&Source { supplied, ..self.own.clone() })
    }

    fn check(&mut self) -> Option<Analysis> {
        self.tokens_left = self.tokens_left.checked_sub(LIBRARY_TOKENS)?;
        let sources = self.sources();
        let listings = self.library.read(&sources).ok()?;
        self.tokens_left = self
            .tokens_left
            .saturating_sub(listings.outlines.iter().map(|it| it.tokens.len()).sum());
        Some(Analysis::of(&listings))
    }

    /// The index of the declaration that has a line.
    fn declaration_at(&self, source: usize, line: u32) -> Option<usize> {
        let mut rest = line.checked_sub(self.first_line).filter(|_| source == 0)? as usize;
        self.declarations.iter().position(|it| {
            rest.checked_sub(it.candidate.code.split('\n').count())
                .map(|left| rest = left)
                .is_none()
        })
    }

    fn add(&mut self, name: &str, code: String, origin: Origin) {
        let candidate = Candidate { code, origin, is_certain: true };
        self.declarations
            .push(Declaration { name: name.to_owned(), candidate, error: None });
    }

    fn declare_all(&mut self) -> Option<Analysis> {
        for (name, code) in self.samples.retyped_clients() {
            self.add(name, code, Origin::Usual);
        }
        let mut analysis = self.check()?;
        let mut tried = Vec::new();
        self.samples.has_tests = analysis.tests.is_some();
        loop {
            let open = analysis
                .errors
                .iter()
                .filter_map(|error| Some((error, error.unresolved.as_deref()?)));
            let key = |error: &CompileError, name: &Unresolved| (error.source, name.name.clone(), name.is_method);
            let open = open.filter(|(error, name)| !tried.contains(&key(error, name)));
            // The names in an assigned value decide its type.
            let must_wait = |name: &Unresolved| {
                name.role == Role::Unreached || name.role == Role::Assigned && name.wanted.is_empty()
            };
            let next = match open.min_by_key(|(_, name)| must_wait(name)) {
                Some((error, name)) => {
                    tried.push(key(error, name));
                    match error.source {
                        0 => self.declare(error, self.declarations.len(), 0, &analysis.errors),
                        source => self.adopt_classes(source),
                    }
                }
                None => match self.widen_handle(&analysis) {
                    None => return Some(analysis),
                    next => next,
                },
            };
            analysis = next.unwrap_or(analysis);
        }
    }

    /// The customary `handle` takes only a record.
    fn widen_handle(&mut self, analysis: &Analysis) -> Option<Analysis> {
        let is_customary = self.outline.needs("handle") && self.declarations.iter().all(|it| it.name != "handle");
        let error = new_error(analysis, &[]).filter(|_| is_customary && !self.samples.has_tests)?;
        self.add("handle", format!("static {}", samples::handler("handle", "")), Origin::Usual);
        let next = self.check().filter(|next| !next.errors.contains(error));
        self.declarations
            .truncate(self.declarations.len() - usize::from(next.is_none()));
        next
    }

    /// The classes of another listing lack names too, so they become part of this one.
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

    /// Inserts a declaration at `index`, if one fits. The listings from `nearest` on are searched first.
    fn declare(
        &mut self,
        error: &CompileError,
        index: usize,
        nearest: usize,
        before: &[CompileError],
    ) -> Option<Analysis> {
        let name = error.unresolved.as_deref()?;
        let is_own = self.declaration_at(error.source, error.line).is_none();
        let shown = if is_own { error.clone() } else { CompileError { line: 1, column: 1, ..error.clone() } };
        let saved = self.declarations.clone();
        let mut best = None::<(Position, _, _)>;
        for candidate in self.candidates(error, name, nearest, is_own) {
            let Candidate { origin, is_certain, .. } = candidate;
            if origin == Origin::Placeholder && best.is_some() {
                break;
            }
            self.declarations.clone_from(&saved);
            self.declarations
                .insert(index, Declaration { name: name.name.clone(), candidate, error: Some(shown.clone()) });
            let nearest = if let Origin::Earlier { index, .. } = origin { index } else { nearest };
            let Some(analysis) = self.with_needs(index, nearest, before) else { continue };
            if analysis
                .errors
                .iter()
                .any(|it| (it.source, it.at()) == (0, error.at()) && it.unresolved.is_some() && is_own)
            {
                continue;
            }
            let Some(at) = new_error(&analysis, before).map(CompileError::at) else { return Some(analysis) };
            if (is_certain || at.line > error.line) && best.as_ref().is_none_or(|(best, ..)| at > *best) {
                best = Some((at, analysis, self.declarations.clone()));
            }
        }
        self.declarations = saved;
        let (_, analysis, declarations) = best?;
        self.declarations = declarations;
        Some(analysis)
    }

    /// Checks, after declaring what the new declaration at `index` lacks in turn. `None` if that one is invalid.
    fn with_needs(&mut self, mut index: usize, nearest: usize, before: &[CompileError]) -> Option<Analysis> {
        let mut analysis = self.check()?;
        while let Some(error) = analysis
            .errors
            .iter()
            .find(|it| self.declaration_at(it.source, it.line) == Some(index))
        {
            let count = self.declarations.len();
            analysis = self.declare(error, index, nearest, before)?;
            index += self.declarations.len() - count;
        }
        let is_copied_value =
            matches!(self.declarations.get(index)?.candidate.origin, Origin::Earlier { is_variable: true, .. });
        (!is_copied_value || !self.uses_client(&analysis, index)).then_some(analysis)
    }

    /// Also through the methods and classes that it calls.
    fn uses_client(&self, analysis: &Analysis, index: usize) -> bool {
        let all = &analysis.usage.references;
        let has_other_clients = all.iter().any(|it| it.source > 0 && client_kind(&it.owner).is_some());
        let mut uses = vec![false; self.declarations.len()];
        // The references are in the order of the text, and a declaration follows those that it uses.
        for it in all {
            let Some(user) = self.declaration_at(it.source, it.at.line) else { continue };
            uses[user] |= match it.declared_at {
                Some(_) if it.is_to_context() => matches!(&*it.name, "producer" | "consumer"),
                Some(at) => self.declaration_at(0, at.line).is_some_and(|other| uses[other]),
                // Which of another listing's methods use its clients is not known.
                None if !it.is_to_library => it.kind == ReferenceKind::Call && has_other_clients,
                None => client_kind(&it.owner).is_some(),
            };
        }
        uses[index]
    }

    /// The known name that it probably means.
    fn meant<'n>(&self, name: &'n Unresolved) -> Option<&'n str> {
        let own = name
            .similar
            .iter()
            .map(String::as_str)
            .find(|it| self.declarations.iter().all(|other| other.name != *it));
        // As in `partitions.add(partition)`.
        let own = own.filter(|it| name.name.strip_suffix('s') != Some(it) || !self.samples.is_filled(&name.name));
        // `prop` or `LOG` is a name of its own, unless the listing has both.
        let counts = |known: &&str| self.outline.needs(known) || !self.samples.knows(&name.name);
        let mut customary = NAMES
            .into_iter()
            .filter(|known| (*known == "handle") == name.is_method)
            .filter(counts);
        let call = |is_meant: fn(&str, &str) -> bool| {
            KNOWN_CALLS.into_iter().find(|call| {
                call.split_once('.')
                    .is_some_and(|(_, method)| name.is_method && is_meant(&name.name, method))
            })
        };
        own.or_else(|| customary.find(|known| is_typo(&name.name, known)))
            .or_else(|| call(str::eq))
            .or_else(|| call(is_typo))
    }

    fn candidates(&self, error: &CompileError, name: &Unresolved, nearest: usize, is_own: bool) -> Vec<Candidate> {
        if is_own && self.is_out_of_scope(error, name) {
            return Vec::new();
        }
        // A text may show a method after its use, as it may a class.
        let listings = if name.is_method { &self.outlines[..] } else { &self.outlines[..self.earlier] };
        let found = [nearest, 0]
            .into_iter()
            .find_map(|nearest| earlier::declaration(listings, nearest, name));
        let samples = self.samples.suiting(name);
        let mut candidates = Vec::from_iter(found.or_else(|| earlier::kept(self.previous, &samples, name)));
        if self.meant(name).is_some() {
            return candidates;
        }
        candidates.extend(samples);
        candidates.extend((is_own && name.role != Role::Class).then(|| self.samples.placeholder(name)));
        candidates
    }

    fn is_out_of_scope(&self, error: &CompileError, name: &Unresolved) -> bool {
        error.source == 0 && !name.is_method && self.outline.means_own_variable(&name.name, error.at())
    }

    fn finish(self, analysis: Analysis) -> Supplied {
        let mut names = Vec::new();
        let mut lacking = Vec::new();
        let is_ours = |line| {
            self.declaration_at(0, line)
                .is_some_and(|index| self.declarations[index].candidate.origin == Origin::Usual)
        };
        let lines = analysis.usage.flow.deciding_lines(&is_ours);
        let deciding = Vec::from_iter(lines.into_iter().map(|line| self.declaration_at(0, line)));
        for (index, Declaration { name, candidate, error }) in self.declarations.iter().enumerate() {
            let is_invented = matches!(candidate.origin, Origin::Invented | Origin::InventedTopic);
            let decides = deciding.contains(&Some(index));
            match (candidate.origin, error) {
                (origin, Some(error)) if origin == Origin::Placeholder || (is_invented && decides) => {
                    lacking.push((error.clone(), Some(candidate.code.clone())));
                }
                (origin, _) => names.push(SuppliedName {
                    name: name.clone(),
                    is_from_earlier: matches!(origin, Origin::Earlier { .. }),
                    invents_topic: origin == Origin::InventedTopic,
                    code: candidate.code.clone(),
                }),
            }
        }
        // A placeholder of the wrong type causes errors of its own.
        let has_placeholder = !lacking.is_empty();
        let remaining = analysis
            .errors
            .into_iter()
            .filter(|it| !has_placeholder || it.unresolved.is_some() || it.correction.is_some());
        lacking.extend(remaining.map(|error| (error, None)));
        lacking.shared_sort_by_key(|(error, _)| (error.source, error.at()));
        let sources = self.sources();
        Supplied { errors: offer_repair(&sources, self.with_advice(lacking)), sources, names }
    }

    /// Each error comes with the declaration to offer, if one has been tried. One correction adds them all.
    fn with_advice(&self, lacking: Vec<(CompileError, Option<String>)>) -> Vec<CompileError> {
        let mut errors = Vec::new();
        let mut offered = Vec::<(String, String)>::new();
        let mut last = None;
        for (mut error, code) in lacking {
            let Some(name) = error.unresolved.take() else {
                errors.push(error);
                continue;
            };
            let missing = match name.is_method {
                true => message!("fragment-unknown-method", name = name.name),
                false => message!("fragment-unknown-variable", name = name.name),
            };
            error.message = match self.meant(&name) {
                _ if name.role == Role::Class => error.message,
                _ if offered.iter().any(|(known, _)| *known == name.name) => continue,
                _ if self.is_out_of_scope(&error, &name) => message!("fragment-out-of-scope", missing),
                Some(nearest) => message!("did-you-mean", message = missing, nearest),
                None if error.source > 0 => message!("fragment-declare-there", missing),
                None => {
                    let code = code.unwrap_or_else(|| self.samples.offer(&name));
                    let advice = message!("fragment-declare", missing, code = first_line(&code));
                    offered.push((name.name.clone(), code));
                    last = Some(errors.len());
                    advice
                }
            };
            errors.push(error);
        }
        if let Some(last) = last {
            let (head, rest) = self.own.text.split_at(self.outline.head_length());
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
