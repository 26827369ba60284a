//! Compiles listings with the class library and a Kafka application's customary names.
//!
//! Results are cached, because a replay executes the control that started a program again.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use super::Config;
use super::calls::{ResolvedCall, resolved_calls};
use super::customary::{Analysis, Customs, ReadableTopics, Runtime, client_kind, named_topics, plain_context};
use super::demos::{Demo, demos};
use super::library::with_library;
use super::settings::{ListedSetting, listed_settings};
use crate::experiment::ClientKind;
use crate::java::{
    Bytecode, CompileError, Completion, Generation, Library, Outline, Reference, ReferenceKind, Source, offer_repair,
};
use crate::message::{Message, message};
#[cfg(not(target_arch = "wasm32"))]
use crate::ordered::BTreeMap;
use crate::ordered::BTreeSet;

/// More than a chapter has listings.
const CACHED_MAX: usize = 48;

/// In the order in which a program with several clients is named after one.
const KINDS: [ClientKind; 3] = [ClientKind::Consumer, ClientKind::ShareConsumer, ClientKind::Producer];

type Compiled = Result<Arc<Compilation>, Vec<CompileError>>;

thread_local! {
    /// The newest first.
    static CACHE: RefCell<VecDeque<(Arc<Input>, Compiled)>> = const { RefCell::new(VecDeque::new()) };
}

/// Listings without errors. Their code is generated when it is first needed: most variants of a lesson never run.
#[derive(Debug)]
pub(crate) struct Compilation {
    /// The first listing has a `main` or statements.
    pub can_run: bool,
    /// What it is drawn as. A program without a producer or consumer counts as an admin client.
    pub kind: ClientKind,
    /// It uses the supplied `handle(record)`.
    pub calls_handle: bool,
    pub has_tests: bool,
    /// It reads the arguments of `main`.
    pub takes_arguments: bool,
    pub settings: Vec<ListedSetting>,
    /// Why a client would refuse those settings.
    pub mistakes: Vec<Message>,
    /// It deletes a group or changes its offsets.
    pub changes_groups: bool,
    /// A `send` may be in a loop such as `while (true)`.
    pub may_send_for_ever: bool,
    /// The constants that it puts into any map, and so the keys of its own settings.
    pub own_keys: Vec<String>,
    /// The lines of the first listing whose `poll` runs a given number of times, whatever it returns.
    pub counted_polls: Vec<u32>,
    /// Empty if it can run.
    pub demos: Vec<Demo>,
    pub(super) calls: Vec<ResolvedCall>,
    pub(super) named_topics: BTreeSet<String>,
    pub(super) customs: Customs,
    input: Arc<Input>,
    pub(super) code: OnceLock<Result<Arc<Bytecode>, Vec<CompileError>>>,
}

#[derive(Debug)]
struct Input {
    files: Vec<Source>,
    config: Config,
    topics: ReadableTopics,
}

impl Compilation {
    fn new(library: &Library, input: &Arc<Input>) -> Compiled {
        let listings = library.read(&input.files)?;
        let (Some(source), Some(outline)) = (input.files.first(), listings.outlines.first()) else {
            return Err(no_main());
        };
        let analysis = Analysis::of(&listings);
        if !analysis.errors.is_empty() {
            return Err(analysis.errors);
        }
        let usage = &analysis.usage;
        let mut customs = analysis.customs(&listings, &input.config, &input.topics, Runtime::Interpreter);
        let lines = Message::list(outline.ellipses.iter().map(Message::verbatim).collect());
        customs
            .notes
            .extend((!outline.ellipses.is_empty()).then(|| message!("fragment-ellipsis", lines)));
        customs
            .notes
            .extend(outline.is_cut_off().then(|| message!("fragment-cut-off")));
        let mut mistakes = Vec::new();
        let settings = listed_settings(source, &usage.references, &mut mistakes);
        let creates = |kind: &ClientKind| {
            customs.clients.contains(kind)
                || usage
                    .references
                    .iter()
                    .any(|it| it.is_constructor() && client_kind(&it.owner) == Some(*kind))
        };
        let setters = usage
            .references
            .iter()
            .filter(|it| it.calls("put putIfAbsent setProperty of entry singletonMap"));
        let constants = setters.flat_map(|it| &it.arguments);
        Ok(Arc::new(Compilation {
            can_run: analysis.can_run(),
            kind: KINDS.into_iter().find(creates).unwrap_or(ClientKind::Admin),
            calls_handle: analysis.calls_handle(),
            has_tests: analysis.tests.is_some(),
            takes_arguments: analysis.can_run() && (usage.reads_arguments || customs.names.contains(&"args")),
            settings,
            mistakes,
            changes_groups: usage
                .references
                .iter()
                .any(|it| it.calls("alterConsumerGroupOffsets deleteConsumerGroups")),
            may_send_for_ever: may_send_for_ever(&usage.references),
            own_keys: constants.flatten().cloned().collect(),
            counted_polls: counted_polls(outline, &usage.references),
            demos: if analysis.can_run() { Vec::new() } else { demos(outline, usage) },
            calls: resolved_calls(usage),
            named_topics: named_topics(&usage.references),
            customs,
            input: Arc::clone(input),
            code: OnceLock::new(),
        }))
    }

    /// The same program for a shared cluster, on which a supplied consumer reads only these topics.
    pub fn confined_to(&self, topics: BTreeSet<String>) -> Compiled {
        let Input { files, config, .. } = &*self.input;
        let input =
            Arc::new(Input { files: files.clone(), config: config.clone(), topics: ReadableTopics::Only(topics) });
        with_library(|library| Compilation::new(library, &input)).map_err(CompileError::at_start)?
    }

    pub fn code(&self) -> Result<Arc<Bytecode>, Vec<CompileError>> {
        self.code.get_or_init(|| finish(self.generate()?)).clone()
    }

    pub(super) fn generate(&self) -> Result<Generation, Vec<CompileError>> {
        let generate = |library: &Library| library.read(&self.input.files)?.generate(&self.customs.contexts);
        with_library(generate).map_err(CompileError::at_start)?
    }
}

fn counted_polls(outline: &Outline<'_>, references: &[Reference]) -> Vec<u32> {
    let is_repeated = |poll: &Reference| {
        let is_caller = |it: &Reference| !it.is_to_library && Some(&*it.name) == outline.function_at(poll.at);
        poll.is_in_open_loop || references.iter().filter(|it| it.is_in_open_loop).any(is_caller)
    };
    let polls = references
        .iter()
        .filter(|it| it.source == 0 && it.calls("poll") && client_kind(&it.owner).is_some());
    polls
        .filter(|poll| !is_repeated(poll))
        .map(|poll| poll.at.line)
        .collect()
}

/// Any method of the program's own may lead to a send.
fn may_send_for_ever(references: &[Reference]) -> bool {
    references
        .iter()
        .any(|it| it.is_in_endless_loop && (it.calls("send") || it.kind == ReferenceKind::Call && !it.is_to_library))
}

pub(super) fn finish(generation: Generation) -> Result<Arc<Bytecode>, Vec<CompileError>> {
    let code = with_library(|library| library.finish(generation)).map_err(CompileError::at_start)??;
    code.map(Arc::new).ok_or_else(no_main)
}

fn no_main() -> Vec<CompileError> {
    CompileError::at_start(message!("file-java-no-main"))
}

/// The first file is the program. The customary `props` have `config`.
pub(crate) fn compile(files: &[Source], config: &Config) -> Compiled {
    let cached = CACHE.with_borrow(|cache| {
        cache
            .iter()
            .find(|(of, _)| of.files == files && of.config == *config)
            .map(|(_, compiled)| compiled.clone())
    });
    if let Some(compiled) = cached {
        return compiled;
    }
    let input = Arc::new(Input { files: files.to_vec(), config: config.clone(), topics: ReadableTopics::All });
    let compiled = with_library(|library| Compilation::new(library, &input)).map_err(CompileError::at_start)?;
    let compiled = compiled.map_err(|errors| offer_repair(files, errors));
    CACHE.with_borrow_mut(|cache| {
        cache.truncate(CACHED_MAX - 1);
        cache.push_front((input, compiled.clone()));
    });
    compiled
}

/// Each listing as a file that javac accepts, if they compile. Empty if one cannot be parsed.
///
/// A supplied consumer reads `topics`, and those that the listings name.
pub(crate) fn jvm_files(files: &[Source], config: &Config, mut topics: BTreeSet<String>) -> Vec<Source> {
    let files = with_library(|library| {
        let listings = library.read(files)?;
        let analysis = Analysis::of(&listings);
        topics.extend(named_topics(&analysis.usage.references));
        listings.whole_files(
            &analysis
                .customs(&listings, config, &ReadableTopics::Only(topics), Runtime::Jvm)
                .contexts,
        )
    });
    files.ok().and_then(Result::ok).unwrap_or_default()
}

/// As [`compile`], for a program that is to run. Of `config`, only the `fixed` keys reach one without `props`.
pub(crate) fn executable(files: &[Source], config: &Config, fixed: &Config) -> Compiled {
    let compiled = compile(files, config)?;
    match config.keys().find(|key| !fixed.contains_key(*key)) {
        Some(key) if !compiled.customs.takes_config => {
            Err(CompileError::at_start(message!("file-java-ignores-config", key)))
        }
        _ if compiled.can_run => Ok(compiled),
        _ => Err(no_main()),
    }
}

/// What an editor offers at a UTF-16 offset of the first file.
pub(crate) fn completions(files: &[Source], offset: usize) -> Vec<Completion> {
    with_library(|library| library.complete(files, plain_context, offset)).unwrap_or_default()
}

/// The classes that a program can name, by package.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn library_classes() -> Result<BTreeMap<String, BTreeSet<String>>, Message> {
    with_library(|library| {
        let mut packages: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for (package, class) in library.public_classes() {
            packages
                .entry(package.to_owned())
                .or_default()
                .insert(class.to_owned());
        }
        packages
    })
}

/// A program that consumes and produces may be declared as either.
pub(crate) fn can_be_drawn_as(found: ClientKind, declared: ClientKind) -> bool {
    found == declared || (found.is_consumer() && declared == ClientKind::Producer)
}
