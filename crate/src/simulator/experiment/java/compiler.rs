//! Compiles Java listings with the class library, and describes what the program does with Kafka.
//!
//! A *listing* is one piece of Java source, which need not be a whole file. It may use the *customary* names, such as
//! `props`, `producer` and `handle`, without declaring them. Their declarations are then *supplied*: [`Analysis`]
//! type-checks the listings, and generates that code as [`Customs`].
//!
//! The check also gives a [`Reference`] for each use of a variable or a method, from which a [`Compilation`] derives
//! its description. `reference.calls("a b")` is true for a call of the method `a` or `b`.
//!
//! Results are cached, because each replay of a run starts its programs again.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use super::Config;
use super::calls::{ResolvedCall, resolved_calls};
use super::customary::{Analysis, Customs, ReadableTopics, Runtime, client_kind, named_topics, plain_context};
use super::demos::{Demo, demos};
use super::library::with_library;
use super::settings::{ListedSetting, listed_settings};
use crate::basics::message::{Message, message};
#[cfg(not(target_arch = "wasm32"))]
use crate::basics::ordered::BTreeMap;
use crate::basics::ordered::BTreeSet;
use crate::java::{
    Bytecode, CompileError, Completion, Generation, Library, Outline, Reference, ReferenceKind, Source, offer_repair,
};
use crate::simulator::script::ClientKind;

/// The most compilations in the cache. It is more than a chapter has listings.
const CACHED_MAX: usize = 48;

/// The views draw a program as one client. If it creates several, the first of these kinds is chosen.
const KINDS: [ClientKind; 3] = [ClientKind::Consumer, ClientKind::ShareConsumer, ClientKind::Producer];

type Compiled = Result<Arc<Compilation>, Vec<CompileError>>;

thread_local! {
    /// Recent compilations, the newest first.
    static CACHE: RefCell<VecDeque<(Arc<Input>, Compiled)>> = const { RefCell::new(VecDeque::new()) };
}

/// The result of compiling listings that have no errors. The first listing is the program.
///
/// The bytecode is generated only when it is first needed, because most variants of a lesson never run.
#[derive(Debug)]
pub(crate) struct Compilation {
    /// The first listing has a `main` or statements.
    pub can_run: bool,
    /// The kind of client that the program is drawn as. Without a producer or consumer, it counts as an admin client.
    pub kind: ClientKind,
    creates_share_consumer: bool,
    /// The program uses the supplied `handle(record)`.
    pub calls_handle: bool,
    pub has_tests: bool,
    /// The program reads the arguments of `main`.
    pub takes_arguments: bool,
    /// The client settings to show, if the listing only prepares a client.
    pub settings: Vec<ListedSetting>,
    /// Why a client would refuse those settings.
    pub mistakes: Vec<Message>,
    /// The program deletes a group or changes its offsets.
    pub changes_groups: bool,
    /// A `send` may be in a loop such as `while (true)`.
    pub may_send_for_ever: bool,
    /// Whether the program has a loop such as `while (running)`, which only Ctrl-C is meant to end.
    pub has_endless_loop: bool,
    /// The constants that the program puts into any map. They include the keys of its own settings.
    pub own_keys: Vec<String>,
    /// The lines of the first listing with a `poll` that runs a fixed number of times, whether or not records arrive.
    pub counted_polls: Vec<u32>,
    /// Examples that use the listing's classes. Empty if the listing can run by itself.
    pub demos: Vec<Demo>,
    pub(super) calls: Vec<ResolvedCall>,
    pub(super) named_topics: BTreeSet<String>,
    /// The code that is supplied for customary names, such as `producer`.
    pub(super) customs: Customs,
    input: Arc<Input>,
    /// The bytecode, once it has been generated.
    pub(super) code: OnceLock<Result<Arc<Bytecode>, Vec<CompileError>>>,
}

/// All that a compilation depends on.
#[derive(Debug)]
struct Input {
    files: Vec<Source>,
    /// The settings in the supplied `props`.
    config: Config,
    /// The topics to which a supplied consumer subscribes.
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
        // The reader is told if code is missing from the listing: where `...` stands, or after its end.
        if !outline.ellipses.is_empty() {
            let lines = Message::list(outline.ellipses.iter().map(Message::verbatim).collect());
            customs.notes.push(message!("fragment-ellipsis", lines));
        }
        if outline.is_cut_off() {
            customs.notes.push(message!("fragment-cut-off"));
        }

        let mut mistakes = Vec::new();
        let settings = listed_settings(source, &usage.references, &mut mistakes);
        let creates = |kind: &ClientKind| customs.clients.contains(kind) || constructs_client(&usage.references, *kind);

        Ok(Arc::new(Compilation {
            can_run: analysis.can_run(),
            kind: KINDS.into_iter().find(creates).unwrap_or(ClientKind::Admin),
            creates_share_consumer: creates(&ClientKind::ShareConsumer),
            calls_handle: analysis.calls_handle(),
            has_tests: analysis.tests.is_some(),
            takes_arguments: analysis.can_run() && (usage.reads_arguments || customs.names.contains(&"args")),
            settings,
            mistakes,
            changes_groups: changes_groups(&usage.references),
            may_send_for_ever: may_send_for_ever(&usage.references),
            has_endless_loop: usage.references.iter().any(|reference| reference.is_in_endless_loop),
            own_keys: map_constants(&usage.references),
            counted_polls: counted_polls(outline, &usage.references),
            demos: if analysis.can_run() { Vec::new() } else { demos(outline, usage) },
            calls: resolved_calls(usage),
            named_topics: named_topics(&usage.references),
            customs,
            input: Arc::clone(input),
            code: OnceLock::new(),
        }))
    }

    /// Whether the program may belong to a client that is declared with this kind.
    ///
    /// A program with several clients has the first of their [`KINDS`], but may be declared with a later one. Any
    /// consumer is accepted as a producer.
    pub(crate) fn can_be_drawn_as(&self, declared: ClientKind) -> bool {
        match declared {
            ClientKind::Producer => self.kind == declared || self.kind.is_consumer(),
            ClientKind::ShareConsumer => self.creates_share_consumer,
            _ => self.kind == declared,
        }
    }

    /// The same program for a shared cluster, on which a supplied consumer reads only these topics.
    pub(crate) fn confined_to(&self, topics: BTreeSet<String>) -> Compiled {
        let Input { files, config, .. } = &*self.input;
        let input =
            Arc::new(Input { files: files.clone(), config: config.clone(), topics: ReadableTopics::Only(topics) });
        try_with_library(|library| Compilation::new(library, &input))
    }

    /// Whether the program uses the supplied settings, as `props` or through a supplied client.
    pub(crate) fn takes_config(&self) -> bool {
        self.customs.takes_config
    }

    /// The program's bytecode, which the first call generates.
    pub(crate) fn code(&self) -> Result<Arc<Bytecode>, Vec<CompileError>> {
        self.code.get_or_init(|| finish(self.generate()?)).clone()
    }

    /// Begins to generate the bytecode. [`finish`] completes it.
    pub(super) fn generate(&self) -> Result<Generation, Vec<CompileError>> {
        try_with_library(|library| library.read(&self.input.files)?.generate(&self.customs.contexts))
    }
}

/// Runs a step of a compilation with the class library. If the library cannot be loaded, that is a compile error too.
fn try_with_library<T>(step: impl FnOnce(&Library) -> Result<T, Vec<CompileError>>) -> Result<T, Vec<CompileError>> {
    match with_library(step) {
        Ok(result_of_step) => result_of_step,
        Err(library_error) => Err(CompileError::at_start(library_error)),
    }
}

fn constructs_client(references: &[Reference], kind: ClientKind) -> bool {
    references
        .iter()
        .any(|call| call.is_constructor() && client_kind(&call.owner) == Some(kind))
}

fn changes_groups(references: &[Reference]) -> bool {
    references
        .iter()
        .any(|call| call.calls("alterConsumerGroupOffsets deleteConsumerGroups"))
}

/// The constant arguments of the calls that fill a map.
fn map_constants(references: &[Reference]) -> Vec<String> {
    let setters = references
        .iter()
        .filter(|call| call.calls("put putIfAbsent setProperty of entry singletonMap"));
    setters
        .flat_map(|setter| &setter.arguments)
        .flatten()
        .cloned()
        .collect()
}

/// The lines of the first listing with a `poll` that runs a fixed number of times.
///
/// Such a `poll` is not in an open loop, which is a loop without a fixed count. Nor is it in a method that is called
/// from an open loop.
fn counted_polls(outline: &Outline<'_>, references: &[Reference]) -> Vec<u32> {
    let mut lines = Vec::new();
    for poll in references {
        let is_in_first_listing = poll.source == 0;
        let is_poll = is_in_first_listing && poll.calls("poll") && client_kind(&poll.owner).is_some();
        if !is_poll || poll.is_in_open_loop {
            continue;
        }

        let method = outline.function_at(poll.at);
        let is_called_in_open_loop = references
            .iter()
            .any(|call| call.is_in_open_loop && !call.is_to_library && Some(&*call.name) == method);
        if !is_called_in_open_loop {
            lines.push(poll.at.line);
        }
    }
    lines
}

/// Whether an endless loop calls `send`, or one of the program's own methods, any of which may send.
fn may_send_for_ever(references: &[Reference]) -> bool {
    references.iter().any(|reference| {
        let calls_own_method = reference.kind == ReferenceKind::Call && !reference.is_to_library;
        reference.is_in_endless_loop && (reference.calls("send") || calls_own_method)
    })
}

/// Completes the generation of bytecode. A program without an entry point is an error.
pub(super) fn finish(generation: Generation) -> Result<Arc<Bytecode>, Vec<CompileError>> {
    let code = try_with_library(|library| library.finish(generation))?;
    code.map(Arc::new).ok_or_else(no_main)
}

fn no_main() -> Vec<CompileError> {
    CompileError::at_start(message!("file-java-no-main"))
}

/// Compiles listings, of which the first is the program. The supplied `props` contain `config`.
pub(crate) fn compile(files: &[Source], config: &Config) -> Compiled {
    let cached = CACHE.with_borrow(|cache| {
        cache
            .iter()
            .find(|(input, _)| input.files == files && input.config == *config)
            .map(|(_, compiled)| compiled.clone())
    });
    if let Some(compiled) = cached {
        return compiled;
    }

    let input = Arc::new(Input { files: files.to_vec(), config: config.clone(), topics: ReadableTopics::All });
    // A failure to load the library returns here. The program's own errors stay in `compiled`, and are cached.
    let compiled = with_library(|library| Compilation::new(library, &input)).map_err(CompileError::at_start)?;
    let compiled = compiled.map_err(|errors| offer_repair(files, errors));

    CACHE.with_borrow_mut(|cache| {
        cache.truncate(CACHED_MAX - 1);
        cache.push_front((input, compiled.clone()));
    });
    compiled
}

/// Completes each listing to a file that javac can compile. The result is empty if a listing cannot be parsed.
///
/// A supplied consumer reads `topics`, and those that the listings name.
pub(crate) fn jvm_files(files: &[Source], config: &Config, mut topics: BTreeSet<String>) -> Vec<Source> {
    let completed = try_with_library(|library| {
        let listings = library.read(files)?;
        let analysis = Analysis::of(&listings);
        topics.extend(named_topics(&analysis.usage.references));
        let customs = analysis.customs(&listings, config, &ReadableTopics::Only(topics), Runtime::Jvm);
        listings.whole_files(&customs.contexts)
    });
    completed.unwrap_or_default()
}

/// Compiles a program, and checks that it can run with the settings in `config`.
///
/// A program that does not use the supplied `props` gets only the settings in `fixed`. Any other key of `config` would
/// be ignored, and so is an error.
pub(crate) fn executable(files: &[Source], config: &Config, fixed: &Config) -> Compiled {
    let compiled = compile(files, config)?;

    if !compiled.customs.takes_config
        && let Some(key) = config.keys().find(|key| !fixed.contains_key(*key))
    {
        return Err(CompileError::at_start(message!("file-java-ignores-config", key)));
    }
    if !compiled.can_run {
        return Err(no_main());
    }
    Ok(compiled)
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
