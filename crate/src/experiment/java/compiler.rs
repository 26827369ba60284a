//! Compiles listings with the class library and a Kafka application's customary names.
//!
//! Results are cached, because a replay executes the control that started a program again.

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use super::customs::{HANDLER_CLASS, Runtime, customs};
use crate::experiment::ClientKind;
use crate::java::{Bytecode, CompileError, Completion, Library, Source};
use crate::message::{Message, message};
use crate::ordered::BTreeMap;

/// More than a chapter has listings.
const CACHED_MAX: usize = 48;

/// In the order in which a program with several clients is named after one.
const CLIENT_CLASSES: [(&str, ClientKind); 3] = [
    ("org.apache.kafka.clients.consumer.KafkaConsumer", ClientKind::Consumer),
    ("org.apache.kafka.clients.consumer.KafkaShareConsumer", ClientKind::ShareConsumer),
    ("org.apache.kafka.clients.producer.KafkaProducer", ClientKind::Producer),
];

type Config = BTreeMap<String, String>;
type Compiled = Result<Arc<Compilation>, Vec<CompileError>>;

thread_local! {
    static LIBRARY: OnceCell<Library> = const { OnceCell::new() };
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
    pub(super) takes_config: bool,
    input: Arc<Input>,
    code: OnceLock<Result<Arc<Bytecode>, Vec<CompileError>>>,
}

#[derive(Debug)]
struct Input {
    files: Vec<Source>,
    config: Config,
}

impl Compilation {
    fn new(library: &Library, input: &Arc<Input>) -> Compiled {
        let (Input { files, config }, takes_config) = (&**input, Cell::new(false));
        let usage =
            library.check(files, &|listing, all| customs(listing, all, config, &takes_config, Runtime::Interpreter))?;
        let calls = |class: &str| usage.classes.iter().any(|called| called == class);
        Ok(Arc::new(Compilation {
            can_run: usage.has_main,
            kind: CLIENT_CLASSES.into_iter().find(|(class, _)| calls(class)).map_or(ClientKind::Admin, |it| it.1),
            calls_handle: calls(HANDLER_CLASS),
            takes_config: takes_config.get(),
            input: Arc::clone(input),
            code: OnceLock::new(),
        }))
    }

    pub fn code(&self) -> Result<Arc<Bytecode>, Vec<CompileError>> {
        let Input { files, config } = &*self.input;
        let generate = |library: &Library| {
            library
                .compile(files, &|listing, all| customs(listing, all, config, &Cell::default(), Runtime::Interpreter))
        };
        self.code.get_or_init(|| with_library(generate).map_err(at_start)??.map(Arc::new).ok_or_else(no_main)).clone()
    }
}

fn no_main() -> Vec<CompileError> {
    at_start(message!("file-java-no-main"))
}

fn with_library<T>(read: impl FnOnce(&Library) -> T) -> Result<T, Message> {
    LIBRARY.with(|cell| match cell.get() {
        Some(library) => Ok(read(library)),
        None => {
            let files = crate::java_library::files().ok_or_else(|| message!("file-java-no-library"))?;
            let library = Library::parse(files.iter().map(|(name, text)| (name.as_str(), text.as_str())))?;
            Ok(read(cell.get_or_init(|| library)))
        }
    })
}

pub(super) fn at_start(message: Message) -> Vec<CompileError> {
    vec![CompileError { source: 0, line: 1, column: 1, message, correction: None }]
}

/// The first file is the program. The customary `props` have `config`.
pub(crate) fn compile(files: &[Source], config: &Config) -> Compiled {
    let cached = CACHE.with_borrow(|cache| {
        cache.iter().find(|(of, _)| of.files == files && of.config == *config).map(|(_, compiled)| compiled.clone())
    });
    if let Some(compiled) = cached {
        return compiled;
    }
    let input = Arc::new(Input { files: files.to_vec(), config: config.clone() });
    let compiled = with_library(|library| Compilation::new(library, &input)).map_err(at_start)?;
    CACHE.with_borrow_mut(|cache| {
        cache.truncate(CACHED_MAX - 1);
        cache.push_front((input, compiled.clone()));
    });
    compiled
}

/// Each listing as a file that javac accepts, if they compile. Empty if one cannot be parsed.
pub(crate) fn jvm_files(files: &[Source], config: &Config) -> Vec<Source> {
    let files = with_library(|library| {
        library.whole_files(files, &|listing, all| customs(listing, all, config, &Cell::default(), Runtime::Jvm))
    });
    files.ok().and_then(Result::ok).unwrap_or_default()
}

/// As [`compile`], for a program that is to run. Of `config`, only the `fixed` keys reach one without `props`.
pub(crate) fn executable(files: &[Source], config: &Config, fixed: &Config) -> Compiled {
    let compiled = compile(files, config)?;
    match config.keys().find(|key| !fixed.contains_key(*key)) {
        Some(key) if !compiled.takes_config => Err(at_start(message!("file-java-ignores-config", key))),
        _ if compiled.can_run => Ok(compiled),
        _ => Err(no_main()),
    }
}

/// What an editor offers at a UTF-16 offset of the first file.
pub(crate) fn completions(files: &[Source], offset: usize) -> Vec<Completion> {
    let (config, takes_config) = (Config::new(), Cell::default());
    let found = with_library(|library| {
        library.complete(
            files,
            &|listing, all| customs(listing, all, &config, &takes_config, Runtime::Interpreter),
            offset,
        )
    });
    found.unwrap_or_default()
}

/// The classes that a program can name, by package.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn library_classes() -> Result<BTreeMap<String, crate::ordered::BTreeSet<String>>, Message> {
    with_library(|library| {
        let mut packages: BTreeMap<_, crate::ordered::BTreeSet<_>> = BTreeMap::new();
        for (package, class) in library.public_classes() {
            packages.entry(package.to_owned()).or_default().insert(class.to_owned());
        }
        packages
    })
}
