//! Supplies the customary names: those that a fragment of a Kafka application commonly uses without declaring them,
//! such as `props`, `producer` and `log`.
//!
//! A *listing* is one piece of Java source, and a *fragment* is a listing that is not a whole file. The first listing
//! is the *program*, and the others only have classes for it. The code that is generated around a listing is its
//! [`Context`], and a reference that `is_to_context()` means a name from that code.
//!
//! There are two passes:
//!
//! 1. [`Analysis::of`] type-checks each listing with a *plain* declaration, which has only the right type, for each
//!    customary name that it mentions. The resolved references show which names are really used, and how.
//! 2. [`Analysis::customs`] generates the real declarations of those names. Its result is a [`Customs`].

mod clients;
mod topics;

pub(super) use self::clients::{client_kind, serializer_of};
pub(super) use self::topics::{ReadableTopics, named_topics};
use self::topics::{TOPICS_METHOD, topics_method};

use super::Config;
use crate::basics::message::Message;
use crate::basics::ordered::BTreeSet;
use crate::java::{
    CompileError, Context, Inserted, Listings, Outline, Reference, Usage, test_refusal, test_statements,
};
use crate::simulator::script::ClientKind;
use crate::simulator::script::program::string_literal;

/// The names that a fragment may use without declaring them.
pub(super) const NAMES: [&str; 11] = [
    "props",
    "producer",
    "consumer",
    PROPERTIES_METHOD,
    "log",
    "logger",
    "running",
    "handle",
    "db",
    "args",
    TOPICS_METHOD,
];
/// The names that connect a program to the experiment. Even a whole file with its imports gets these, because it
/// cannot implement them itself.
const EXPERIMENT_NAMES: [&str; 4] = ["handle", "db", PROPERTIES_METHOD, TOPICS_METHOD];
/// The [`NAMES`] other than `props`, the clients and [`PROPERTIES_METHOD`], which each need special treatment.
const REMAINING_NAMES: [&str; 7] = ["log", "logger", "running", "handle", "db", "args", TOPICS_METHOD];
/// The index of the program among the listings. The others only have classes for it.
const PROGRAM_SOURCE: usize = 0;

const PROPERTIES_METHOD: &str = "customaryProperties";
/// The start of the method that returns the default settings. [`properties`] completes it.
const PROPERTIES: &str = r#"static Properties customaryProperties() {
    Properties props = new Properties();
    props.put("bootstrap.servers", "localhost:9092");
    props.put("key.serializer", StringSerializer.class.getName());
    props.put("value.serializer", StringSerializer.class.getName());
    props.put("key.deserializer", StringDeserializer.class.getName());
    props.put("value.deserializer", StringDeserializer.class.getName());
    props.put("group.id", "my-group");
    props.put("auto.offset.reset", "earliest");
"#;

/// Where a program runs. In the interpreter, calls of `handle` and `db` are recorded. On a JVM, they are only printed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Runtime {
    Interpreter,
    Jvm,
}

pub(super) const HANDLE: &str =
    "static void handle(ConsumerRecord<?, ?> record) {\n    steplog.app.Handler.handle(record);\n}";
const JVM_HANDLE: &str = r#"static void handle(ConsumerRecord<?, ?> record) {
    System.out.println(record.topic() + "-" + record.partition() + "@" + record.offset() + " " + record.value());
}"#;

/// The class that the interpreter's `handle` calls.
const HANDLER_CLASS: &str = "steplog.app.Handler";

pub(super) const DATABASE: &str = "static final steplog.app.Database db = new steplog.app.Database();";
const JVM_DATABASE: &str = include_str!("Database.java");

/// Java that runs on Ctrl-C. `STOP` is replaced by a statement that ends the program's loop. The hook then waits for
/// `main` to close its clients.
const SHUTDOWN_HOOK: &str = r#"static {
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        STOP
        try {
            main.join(5000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }, "shutdown"));
}"#;

/// What a listing needs to be supplied with, apart from the behaviour of its clients.
#[derive(Clone, PartialEq, Eq)]
struct Needs {
    /// The listing gets a context. That is so for a fragment, and for a whole file that lacks a name which can be
    /// supplied.
    gets_context: bool,
    /// The customary names that get a plain declaration.
    names: Vec<&'static str>,
    /// The listing calls `get` with a timeout, so `TimeoutException` means the JDK's class, and not Kafka's.
    has_timed_get: bool,
}

impl Needs {
    /// What a listing seems to need, before it has been checked.
    fn assumed(outline: &Outline<'_>, all: &[Outline<'_>]) -> Needs {
        // A listing that needs one of `EXPERIMENT_NAMES` gets a context at once. It then gets its missing imports too,
        // without which a check might not reach the name.
        let is_declared_anywhere = |name| all.iter().any(|other| other.declares(name));
        let needs_experiment = EXPERIMENT_NAMES
            .into_iter()
            .any(|name| outline.needs(name) && !is_declared_anywhere(name));

        let is_declared_at_top_level = |name| outline.top_level().any(|item| item.name == name);
        let may_need = |name: &&'static str| outline.has(&[name]) && !is_declared_at_top_level(*name);
        Needs {
            gets_context: outline.is_fragment() || needs_experiment,
            names: NAMES.into_iter().filter(may_need).collect(),
            has_timed_get: false,
        }
    }

    /// A context that adds `members` to a fragment, and says which class an ambiguous name such as `Consumer` means.
    fn context(&self, members: Vec<String>) -> Context {
        let timeout = if self.has_timed_get {
            "java.util.concurrent.TimeoutException"
        } else {
            "org.apache.kafka.common.errors.TimeoutException"
        };
        let preferred = vec!["org.apache.kafka.clients.consumer.Consumer", timeout, "org.junit.jupiter.api.Test"];
        let members = if self.gets_context { members } else { Vec::new() };
        Context { is_fragment: self.gets_context, members, preferred, ..Context::default() }
    }

    /// The context for type checking, in which each name only needs its type.
    fn plain_context(&self, outline: &Outline<'_>) -> Context {
        let declare = |name: &&str| match *name {
            "props" => "static Properties props;".to_owned(),
            name => member(name, outline, &Config::new(), &ReadableTopics::All, Runtime::Interpreter),
        };
        self.context(self.names.iter().map(declare).collect())
    }
}

/// The context for code completion in the editor, which needs only the types of the names.
pub(super) fn plain_context(outline: &Outline<'_>) -> Context {
    Needs::assumed(outline, &[]).plain_context(outline)
}

/// The result of checking listings.
pub(super) struct Analysis {
    pub usage: Usage,
    pub errors: Vec<CompileError>,
    /// The needs with which each listing was checked, in the order of the listings.
    needs: Vec<Needs>,
    /// The statements that run the first listing's tests, after its own.
    pub tests: Option<String>,
}

/// The code that is supplied to listings for the customary names, and what that code does.
#[derive(Debug, Default)]
pub(super) struct Customs {
    /// The context of each listing, in the order of the listings.
    pub contexts: Vec<Context>,
    /// The customary names that the listings use.
    pub names: Vec<&'static str>,
    /// The clients that the contexts create.
    pub clients: Vec<ClientKind>,
    /// The supplied settings reach a listing, as `props` or through a supplied client.
    pub takes_config: bool,
    /// A supplied consumer subscribes by itself.
    pub takes_topics: bool,
    pub notes: Vec<Message>,
}

impl Analysis {
    /// Checks the listings, and revises what they need, until that no longer changes.
    ///
    /// Usually one check is enough. No revision is ever undone, so the loop ends.
    pub(crate) fn of(listings: &Listings<'_>) -> Analysis {
        let outlines = &listings.outlines;
        let mut needs = Vec::from_iter(outlines.iter().map(|outline| Needs::assumed(outline, outlines)));
        loop {
            let analysis = Analysis::check_once(listings, needs);
            needs = outlines
                .iter()
                .enumerate()
                .map(|(source, outline)| analysis.revised(source, outline))
                .collect();

            if needs == analysis.needs {
                return analysis;
            }
        }
    }

    /// Type-checks the listings with the plain declarations that `needs` asks for.
    fn check_once(listings: &Listings<'_>, needs: Vec<Needs>) -> Analysis {
        let outlines = &listings.outlines;
        let contexts = needs
            .iter()
            .zip(outlines)
            .map(|(needs, outline)| needs.plain_context(outline));
        let (usage, mut errors) = listings.check(&Vec::from_iter(contexts));

        let tests = test_statements(&usage.classes);
        if tests.is_some()
            && let Some(refusal) = outlines.first().and_then(test_refusal)
        {
            errors.extend(CompileError::at_start(refusal));
        }
        Analysis { usage, errors, needs, tests }
    }

    fn references(&self, source: usize) -> impl Iterator<Item = &Reference> {
        self.usage
            .references
            .iter()
            .filter(move |reference| reference.source == source)
    }

    /// What a listing needs, given the errors and references of this check.
    fn revised(&self, source: usize, outline: &Outline<'_>) -> Needs {
        let mut needs = self.needs[source].clone();
        let is_program = source == PROGRAM_SOURCE;

        // A program without imports may lack any customary name. Any other listing may lack only `EXPERIMENT_NAMES`.
        let suppliable = if is_program && outline.lacks_imports() { &NAMES[..] } else { &EXPERIMENT_NAMES };
        let errors = self.errors.iter().filter(|error| error.source == source);
        let lacks_suppliable_name = errors
            .flat_map(|error| &error.unresolved)
            .any(|lacked| suppliable.contains(&&*lacked.name));
        // The statements that run the tests are part of the context.
        let runs_tests = is_program && self.tests.is_some();
        if lacks_suppliable_name || runs_tests {
            needs.gets_context = true;
        }

        for reference in self.references(source) {
            // `future.get(timeout, unit)`
            if reference.calls("get") && reference.arguments.len() == 2 && reference.owner.contains("Future") {
                needs.has_timed_get = true;
            }
            // The listing declares a variable of this name itself, so the customary one is not what it means.
            if reference.is_to_context() && outline.means_own_variable(&reference.name, reference.at) {
                needs.names.retain(|name| *name != reference.name);
            }
        }

        needs
    }

    pub(crate) fn can_run(&self) -> bool {
        self.usage.has_main || self.tests.is_some()
    }

    /// Whether a listing uses the supplied `handle(record)`.
    pub(crate) fn calls_handle(&self) -> bool {
        self.usage
            .references
            .iter()
            .any(|call| call.calls("handle") && (call.is_to_context() || call.owner == HANDLER_CLASS))
    }

    /// Builds the context in which each listing runs. `config` is added to `props`.
    pub(crate) fn customs(
        &self,
        listings: &Listings<'_>,
        config: &Config,
        topics: &ReadableTopics,
        runtime: Runtime,
    ) -> Customs {
        let mut customs = Customs::default();
        for (source, (outline, needs)) in listings.outlines.iter().zip(&self.needs).enumerate() {
            let is_program = source == PROGRAM_SOURCE;
            let references = Vec::from_iter(self.references(source));
            let uses = |name| {
                references
                    .iter()
                    .any(|reference| reference.is_to_context() && reference.name == name)
            };
            let declare = |name| member(name, outline, config, topics, runtime);

            // `props` and the clients come first. Both need the method with the default settings.
            let mut context = needs.context(if uses("props") { vec![declare("props")] } else { Vec::new() });
            let has_generated_main = is_program && self.can_run() && !outline.has_bare_main();
            let fragment =
                clients::Fragment { outline, references: &references, config, topics, has_main: has_generated_main };
            fragment.add_clients(&mut context, &mut customs);

            let has_props_or_clients = !context.members.is_empty();
            if has_props_or_clients || uses(PROPERTIES_METHOD) {
                context.members.push(declare(PROPERTIES_METHOD));
                customs.takes_config = true;
            }
            customs.takes_topics |= uses(TOPICS_METHOD);

            // The generated `main` stores its arguments in `args` if the fragment uses that name.
            context.has_arguments = uses("args") || self.passes_arguments_on(outline);
            if needs.gets_context {
                for name in REMAINING_NAMES {
                    let is_needed = if name == "args" { context.has_arguments } else { uses(name) };
                    if is_needed {
                        context.members.push(declare(name));
                    }
                }
            }
            if is_program {
                self.add_tests(&mut context);
            }

            customs.names.extend(shown_names().filter(|name| uses(name)));
            customs.contexts.push(context);
        }

        customs
    }

    /// Whether the generated `main` needs its arguments for the `main` of one of the listing's classes.
    fn passes_arguments_on(&self, outline: &Outline<'_>) -> bool {
        outline.main_class().is_some() && self.usage.reads_arguments
    }

    /// Makes the program run its tests, if it has any, after all of its own statements.
    fn add_tests(&self, context: &mut Context) {
        let Some(tests) = &self.tests else { return };
        let after_last_part = usize::MAX;
        context
            .inserted
            .push((after_last_part, Inserted::Statements(tests.clone())));
    }
}

/// The customary names that the reader is shown if a listing uses them: all but the two generated methods.
fn shown_names() -> impl Iterator<Item = &'static str> {
    NAMES
        .into_iter()
        .filter(|name| ![PROPERTIES_METHOD, TOPICS_METHOD].contains(name))
}

/// The declaration of a customary name. A client is declared without a value.
fn member(name: &str, outline: &Outline<'_>, config: &Config, topics: &ReadableTopics, runtime: Runtime) -> String {
    let is_jvm = runtime == Runtime::Jvm;
    match name {
        "props" => "static Properties props = customaryProperties();".to_owned(),
        "producer" | "consumer" => format!("static {} {name};", clients::customary_type(name)),
        PROPERTIES_METHOD => properties(config),
        TOPICS_METHOD => topics_method(topics),
        "running" => {
            // A flag on which a method is called, as in `running.get()`, is an `AtomicBoolean`.
            let is_atomic = outline.has(&[name, "."]);
            running_flag(name, is_atomic, /* initial */ true)
        }
        "handle" => if is_jvm { JVM_HANDLE } else { HANDLE }.to_owned(),
        "db" => if is_jvm { JVM_DATABASE.trim_end() } else { DATABASE }.to_owned(),
        "args" => "static String[] args;".to_owned(),
        // The remaining names are `log` and `logger`.
        _ => format!("static final Logger {name} = LoggerFactory.getLogger(\"app\");"),
    }
}

/// Declares a variable that has the value `initial` until Ctrl-C.
pub(super) fn running_flag(name: &str, is_atomic: bool, initial: bool) -> String {
    let stopped = !initial;
    let (declaration, stop) = if is_atomic {
        (format!("final AtomicBoolean {name} = new AtomicBoolean({initial})"), format!("{name}.set({stopped});"))
    } else {
        (format!("volatile boolean {name} = {initial}"), format!("{name} = {stopped};"))
    };
    format!("static {declaration};\n{}", SHUTDOWN_HOOK.replace("STOP", &stop))
}

fn properties(config: &Config) -> String {
    let settings: String = config.iter().map(|(key, value)| put("props", key, value)).collect();
    format!("{PROPERTIES}{settings}    return props;\n}}")
}

/// The members that a file for a JVM has in place of what an experiment supplies. The methods for the settings and the
/// topics are each included twice: with this experiment's values, and without any.
pub(super) fn jvm_stand_ins(config: &Config, topics: BTreeSet<String>) -> String {
    let topics = [topics, BTreeSet::new()]
        .map(|topics| topics_method(&ReadableTopics::Only(topics)))
        .join("\n");
    [JVM_HANDLE, JVM_DATABASE, &properties(config), &properties(&Config::new()), &topics].join("\n")
}

fn put(properties: &str, key: &str, value: &str) -> String {
    format!("    {properties}.put({}, {});\n", string_literal(key), string_literal(value))
}
