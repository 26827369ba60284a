//! Divides a listing's hidden set-up into a program of its own, which runs once, and what stays with the listing.
//!
//! ```text
//! var topic = "orders";                                both need it
//! producer.send(new ProducerRecord<>(topic, "tea"));   moves to the set-up's program
//! consumer.subscribe(List.of(topic));                  stays, because the listing polls this consumer
//! ```
//!
//! A *part* is a top-level statement or declaration. A statement has an *effect* if it changes the cluster or the
//! database, itself or through the declarations that it names. Such a statement moves, unless the listing depends on its
//! having run in the same process: it may declare or change a variable of the listing, begin a transaction, print, or
//! start a thread. That statement and all later ones then stay, so that the order of the effects is kept.

use std::ops::Range;

use serde::Serialize;

use super::customary::{Analysis, client_kind};
use super::library::with_library;
use super::listing::JavaCheck;
use crate::basics::ordered::BTreeSet;
use crate::java::{Item, ItemKind, Outline, Part, PartKind, Reference, ReferenceKind, Source};
use crate::simulator::script::ClientKind;

const DATABASE_CLASS: &str = "steplog.app.Database";
const DATABASE_WRITES: &str = "insert insertIfAbsent compareAndSet add put delete begin commit rollback";
/// The variables that a set-up can share with its listing, although neither declares them.
const CUSTOMARY_VARIABLES: [&str; 3] = ["props", "producer", "consumer"];
/// A set-up with more parts is left whole, because dividing it takes cubic time.
const PARTS_MAX: usize = 200;

#[derive(Debug, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub struct DividedSetup {
    /// The program that has the set-up's effects.
    setup: JavaCheck,
    /// The listing's sources, without those effects.
    listing: Vec<Source>,
}

impl DividedSetup {
    /// Divides the set-up of the first of `sources`, which are those of a [`JavaCheck`]. `None` if nothing can move.
    pub fn of(sources: &[Source]) -> Option<DividedSetup> {
        let (program, others) = sources.split_first()?;
        if program.setup.is_empty() {
            return None;
        }

        let (setup, listing) = with_library(|library| {
            let listings = library.read(sources).ok()?;
            let references = Analysis::of(&listings).usage.references;
            Parts::new(program, listings.outlines.first()?, &references)?.divide()
        })
        .ok()??;

        let check = |first: Source| {
            let all = std::iter::once(first).chain(others.iter().cloned());
            Some(JavaCheck::of(all.collect())).filter(|check| check.errors.is_empty())
        };
        Some(DividedSetup { setup: check(setup)?, listing: check(listing)?.sources })
    }
}

/// Whether a call changes the cluster or the database, or leaves work behind that may.
fn has_effect(call: &Reference) -> bool {
    match client_kind(&call.owner) {
        Some(ClientKind::Producer) => call.calls("send flush") || call.name.contains("Transaction"),
        Some(ClientKind::Admin) => {
            let only_reads = call.name.starts_with("list") || call.name.starts_with("describe");
            !only_reads && !call.calls("create close")
        }
        Some(_) => call.calls("poll commitSync commitAsync acknowledge"),
        None => (call.owner == DATABASE_CLASS && call.calls(DATABASE_WRITES)) || starts_thread(call),
    }
}

fn starts_thread(call: &Reference) -> bool {
    let methods = "start execute submit invokeAll schedule scheduleAtFixedRate scheduleWithFixedDelay runAsync \
                   supplyAsync addShutdownHook";
    call.is_to_library && call.calls(methods)
}

/// Whether a call belongs in the listing's process: the listing shows its output, or goes on with its work.
fn belongs_to_listing(call: &Reference) -> bool {
    let prints = matches!(&*call.owner, "java.io.PrintStream" | "org.slf4j.Logger") || call.calls("handle");
    prints || starts_thread(call) || (call.owner == DATABASE_CLASS && call.calls("begin"))
}

/// Whether the object that receives a call is the same afterwards, as far as another statement can tell.
fn keeps_receiver(call: &Reference) -> bool {
    match client_kind(&call.owner) {
        Some(ClientKind::Producer) => call.calls("send flush partitionsFor"),
        Some(ClientKind::Admin) => !call.calls("close"),
        Some(_) => false,
        None => call.owner == "java.lang.String",
    }
}

/// The parts of a listing and its set-up, with what each names and calls.
struct Parts<'a> {
    program: &'a Source,
    outline: &'a Outline<'a>,
    /// The indexes of the parts that the author has written in the set-up.
    setup: Range<usize>,
    /// The top-level names that each part declares.
    declared: Vec<Vec<&'a str>>,
    /// The calls that each part can make, itself or through the declarations that it names.
    calls: Vec<Vec<&'a Reference>>,
}

impl<'a> Parts<'a> {
    fn new(program: &'a Source, outline: &'a Outline<'a>, references: &'a [Reference]) -> Option<Parts<'a>> {
        let is_supplied = |part: &Part<'_>| part.at.line >= program.first_supplied_line();
        let start = outline.parts.iter().position(|part| !is_supplied(part))?;
        let setup = start..outline.parts.iter().position(|part| !part.is_setup)?;
        if setup.len() > PARTS_MAX {
            return None;
        }

        let mut declared = Vec::from_iter(outline.parts.iter().map(|part| Vec::from_iter(part.class())));
        for item in outline.top_level() {
            declared[outline.part_at(item.at)].push(item.name);
        }

        let mut parts = Parts { program, outline, setup, declared, calls: Vec::new() };
        parts.calls = (0..parts.setup.end)
            .map(|index| parts.reachable_calls(index, references))
            .collect();
        Some(parts)
    }

    /// The names in a part, without those after a dot.
    fn names_in(&self, index: usize) -> impl Iterator<Item = &'a str> {
        let tokens = self.outline.tokens_of(&self.outline.parts[index]);
        let previous_tokens = std::iter::once(&"").chain(tokens);
        let unqualified = previous_tokens.zip(tokens).filter(|(previous, _)| **previous != ".");
        unqualified.map(|(_, token)| *token)
    }

    fn declares_any(&self, index: usize, names: &BTreeSet<&str>) -> bool {
        self.declared[index].iter().any(|name| names.contains(name))
    }

    /// Extends `parts` with each hidden part that `is_wanted` accepts, given the names in the parts so far.
    fn extended(
        &self,
        mut parts: BTreeSet<usize>,
        is_wanted: &dyn Fn(usize, &BTreeSet<&str>) -> bool,
    ) -> (BTreeSet<usize>, BTreeSet<&'a str>) {
        loop {
            let names = BTreeSet::from_iter(parts.iter().flat_map(|index| self.names_in(*index)));
            let count = parts.len();
            parts.extend((0..self.setup.end).filter(|index| is_wanted(*index, &names)));
            if parts.len() == count {
                return (parts, names);
            }
        }
    }

    /// A part, and the hidden declarations that it names, directly or not.
    fn reached_from(&self, index: usize) -> BTreeSet<usize> {
        let (parts, _) = self.extended(BTreeSet::from_iter([index]), &|other, names| self.declares_any(other, names));
        parts
    }

    fn reachable_calls(&self, index: usize, references: &'a [Reference]) -> Vec<&'a Reference> {
        let reached = self.reached_from(index);
        let calls = references.iter().filter(|call| call.kind == ReferenceKind::Call);
        let is_reached = |call: &&Reference| call.source == 0 && reached.contains(&self.outline.part_at(call.at));
        let mut found = Vec::from_iter(calls.clone().filter(is_reached));

        // A call into another listing counts as every call of the other listings.
        if found
            .iter()
            .any(|call| !call.is_to_library && call.declared_at.is_none())
        {
            found.extend(calls.filter(|call| call.source != 0));
        }
        found
    }

    fn has_effect(&self, index: usize) -> bool {
        self.calls[index].iter().any(|call| has_effect(call))
    }

    fn is_statement(&self, index: usize) -> bool {
        self.outline.parts[index].is_statement()
    }

    /// The sources of the set-up's program and of the listing.
    fn divide(&self) -> Option<(Source, Source)> {
        if !self.can_run_alone() {
            return None;
        }

        // The statements from `end` on stay. That can bind earlier ones to the listing too.
        let mut end = self.setup.end;
        let kept = loop {
            let (kept, names) = self.kept_before(end);
            let mut with_effects = (self.setup.start..end).filter(|at| self.is_statement(*at) && self.has_effect(*at));
            match with_effects.find(|index| kept.contains(index) || !self.can_move(*index, &names)) {
                Some(index) => end = index,
                None => break kept,
            }
        };

        let last_moved = (self.setup.start..end).rfind(|index| self.is_statement(*index) && self.has_effect(*index))?;
        let setup = Source {
            name: "SetUp.java".to_owned(),
            text: self.imports() + &self.closing_statements(last_moved),
            setup: self.setup_text(&|index| index <= last_moved || !self.is_statement(index)),
            ..self.program.clone()
        };
        let listing = Source { setup: self.setup_text(&|index| kept.contains(&index)), ..self.program.clone() };
        Some((setup, listing))
    }

    /// Whether the set-up works without the listing, and the listing does something without the set-up.
    fn can_run_alone(&self) -> bool {
        let Parts { outline, setup, .. } = self;
        // A setting names a class in a string, so the whole text is searched.
        let mut members = (setup.end..outline.parts.len()).filter(|index| !self.is_statement(*index));
        let uses_listing = members.any(|member| {
            let names = BTreeSet::from_iter(setup.clone().flat_map(|index| self.names_in(index)));
            let class = outline.parts[member].class();
            self.declares_any(member, &names) || class.is_some_and(|class| self.program.setup.contains(class))
        });

        // Both programs would initialize a field, or a variable that was supplied.
        let is_in_both = |index: &usize| *index < setup.start || !self.is_statement(*index);
        let variables = outline.top_level().filter(|item| item.kind != ItemKind::Method);
        let has_shared_effect = variables
            .map(|item| outline.part_at(item.at))
            .filter(|index| *index < setup.end && is_in_both(index))
            .any(|index| self.has_effect(index) && setup.clone().any(|at| self.reached_from(at).contains(&index)));

        (outline.has_statements() || outline.main_class().is_some()) && !uses_listing && !has_shared_effect
    }

    /// The parts of the listing's program if only statements before `end` may move, and the names in those parts.
    fn kept_before(&self, end: usize) -> (BTreeSet<usize>, BTreeSet<&'a str>) {
        let always = (0..self.outline.parts.len()).filter(|index| !(self.setup.start..end).contains(index));
        self.extended(always.collect(), &|index, names| {
            if self.is_statement(index) && self.declared[index].is_empty() {
                return !self.has_effect(index) && self.called_client(index).is_none_or(|name| names.contains(name));
            }
            // A map that nothing names may still have the settings of a supplied client. Only clients and effects go.
            let uses_client = self.calls[index]
                .iter()
                .any(|call| client_kind(&call.owner).is_some());
            let is_class = self.outline.parts[index].class().is_some();
            let is_optional = (uses_client || self.has_effect(index)) && !self.declared[index].is_empty() && !is_class;
            !is_optional || self.declares_any(index, names)
        })
    }

    /// The client with whose name a statement begins, as in `consumer.subscribe(topics)`.
    fn called_client(&self, index: usize) -> Option<&'a str> {
        let first = self.names_in(index).next()?;
        let is_on_it =
            |call: &&Reference| call.receiver.as_deref() == Some(first) && client_kind(&call.owner).is_some();
        self.calls[index].iter().any(is_on_it).then_some(first)
    }

    /// Whether a statement can run in another process than the code that has these `names`.
    fn can_move(&self, index: usize, names: &BTreeSet<&str>) -> bool {
        let outline = self.outline;
        let is_own_variable = |name: &str| {
            let mut variables = outline.items.iter().filter(|item| item.is_variable());
            variables.any(|item| item.name == name && outline.part_at(item.at) == index)
        };
        let variables = self.declared[..self.setup.end].iter().flatten().copied();
        let shared: Vec<&str> = variables
            .chain(CUSTOMARY_VARIABLES)
            .filter(|name| (names.contains(name) || *name == "props") && !is_own_variable(name))
            .collect();

        let changes_shared = |call: &Reference| {
            call.receiver.as_deref().is_some_and(|name| shared.contains(&name)) && !keeps_receiver(call)
        };
        // The `=` in the declaration of a shared variable is no change.
        let assigns_shared = self.reached_from(index).into_iter().any(|part| {
            let mut others = shared.iter().filter(|name| !self.declared[part].contains(name));
            others.any(|name| assigns(outline.tokens_of(&outline.parts[part]), name))
        });
        let is_bound = |call: &&Reference| belongs_to_listing(call) || changes_shared(call);
        !assigns_shared && !self.calls[index].iter().any(is_bound)
    }

    /// The set-up with only the parts that `is_kept` accepts. The others leave their lines, so no line number changes.
    fn setup_text(&self, is_kept: &dyn Fn(usize) -> bool) -> String {
        let mut text = String::new();
        for index in self.setup.clone() {
            let part = &self.outline.parts[index];
            if is_kept(index) {
                text.push_str(part.text);
                continue;
            }

            text.extend(part.text.matches('\n'));
            // The first statement decides which variables are fields, so an empty one takes its place.
            if part.kind == PartKind::Statement {
                text.push_str("{}");
            }
        }
        text
    }

    fn imports(&self) -> String {
        let head = &self.program.text[..self.outline.head_length()];
        format!("{head}\n")
    }

    /// Closes the clients that the set-up declares up to the part `last`, so that its exit loses none of their work.
    fn closing_statements(&self, last: usize) -> String {
        let parts = self.setup.start..=last;
        let calls = Vec::from_iter(parts.clone().flat_map(|index| &self.calls[index]));
        let has_work = |name: &str| {
            calls.iter().any(|call| {
                let is_asynchronous =
                    matches!(client_kind(&call.owner), Some(ClientKind::Producer | ClientKind::Admin));
                is_asynchronous && call.receiver.as_deref() == Some(name)
            })
        };

        let names = parts.flat_map(|index| &self.declared[index]);
        names
            .filter(|name| has_work(name))
            .map(|name| format!("{name}.close();\n"))
            .collect()
    }
}

/// Whether the tokens change the variable `name`, or one of its elements.
fn assigns(tokens: &[&str], name: &str) -> bool {
    tokens.windows(2).any(|pair| match *pair {
        ["++" | "--", operand] => operand == name,
        [_, "==" | "!=" | "<=" | ">="] => false,
        [target, operator] => target == name && (matches!(operator, "++" | "--" | "[") || operator.ends_with('=')),
        _ => false,
    })
}
