//! What a fragment of a Kafka application customarily uses without declaring it.

use std::cell::Cell;

use crate::java::{Context, Outline};
use crate::ordered::BTreeMap;
use crate::script::program::string_literal;

const PROPERTIES_METHOD: &str = "customaryProperties";
/// Without its end.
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

type Config = BTreeMap<String, String>;

/// The interpreter records a program's effects. On a JVM they are only printed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Runtime {
    Interpreter,
    Jvm,
}

const HANDLE: &str = "static void handle(ConsumerRecord<?, ?> record) {\n    steplog.app.Handler.handle(record);\n}";
const JVM_HANDLE: &str = r#"static void handle(ConsumerRecord<?, ?> record) {
    System.out.println(record.topic() + "-" + record.partition() + "@" + record.offset() + " " + record.value());
}"#;

/// The class that the interpreter's `handle` calls.
pub(super) const HANDLER_CLASS: &str = "steplog.app.Handler";

const DATABASE: &str = "static final steplog.app.Database db = new steplog.app.Database();";
const JVM_DATABASE: &str = include_str!("Database.java");

const CLOSE_AT_EXIT: &str =
    "static {\n    Runtime.getRuntime().addShutdownHook(new Thread(() -> producer.close()));\n}";

/// Ctrl-C ends the loop, and leaves `main` time to close its clients.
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

/// The classes that a text about Kafka means, where several have one name.
fn preferred(fragment: &Outline<'_>) -> Vec<&'static str> {
    let has_timed_get = fragment.has(&["TimeUnit"]) && fragment.has(&[".", "get", "("]);
    let timeout = match has_timed_get {
        true => "java.util.concurrent.TimeoutException",
        false => "org.apache.kafka.common.errors.TimeoutException",
    };
    vec!["org.apache.kafka.clients.consumer.Consumer", timeout]
}

/// Whether threads that the fragment starts may still run after its last statement.
fn leaves_threads(fragment: &Outline<'_>) -> bool {
    (fragment.has(&["Executors"]) || fragment.has(&["new", "Thread"]))
        && !["join", "awaitTermination", "addShutdownHook"].iter().any(|method| fragment.has(&[".", method]))
}

/// `config` is added to `props`, and `takes_config` is set if the fragment uses those.
pub(super) fn customs(
    fragment: &Outline<'_>,
    all: &[Outline<'_>],
    config: &Config,
    takes_config: &Cell<bool>,
    runtime: Runtime,
) -> Context {
    // A whole class gets the supplied names only if it has effects, which it cannot declare itself.
    let is_effect = |name| fragment.needs(name) && !all.iter().any(|other| other.declares(name));
    let is_fragment = fragment.is_fragment() || ["handle", "db", PROPERTIES_METHOD].into_iter().any(is_effect);
    let mut context = Context { is_fragment, preferred: preferred(fragment), ..Context::default() };
    if !is_fragment {
        return context;
    }
    if fragment.needs("props") {
        context.members.push("static Properties props = customaryProperties();".to_owned());
    }
    // If it creates a client itself, the `props` that it declares are for that.
    let creates = |class| fragment.has(&["new", class]);
    let has_own_props = fragment.declares("props") && (creates("KafkaProducer") || creates("KafkaConsumer"));
    for client in [producer(fragment, config), consumer(fragment, config)] {
        let Client { class, name, .. } = client;
        if !fragment.needs(name) {
            continue;
        }
        let declaration = |changes| format!("{class}<String, String> {name} = customary{class}({changes})");
        let takes_props = !has_own_props && !creates(class) && fragment.prepares("props", name);
        let removes_keys = takes_props && fragment.needs("props") && fragment.has(&["props", ".", "remove"]);
        context.members.push(client.factory(if removes_keys { "new Properties()" } else { "customaryProperties()" }));
        if takes_props {
            context.locals.push((name, declaration("props")));
            continue;
        }
        context.members.push(format!("static final {};", declaration("Map.of()")));
        if name == "producer" && leaves_threads(fragment) {
            context.members.push(CLOSE_AT_EXIT.to_owned());
        } else {
            context.resources.push(name);
        }
    }
    if !context.members.is_empty() || fragment.needs(PROPERTIES_METHOD) {
        context.members.push(properties(config));
        takes_config.set(true);
    }
    for name in ["log", "logger"].into_iter().filter(|name| fragment.needs(name)) {
        context.members.push(format!("static final Logger {name} = LoggerFactory.getLogger(\"app\");"));
    }
    if fragment.needs("running") {
        let (declaration, stop) = match fragment.has(&["running", "."]) {
            true => ("static final AtomicBoolean running = new AtomicBoolean(true);", "running.set(false);"),
            false => ("static volatile boolean running = true;", "running = false;"),
        };
        context.members.push(format!("{declaration}\n{}", SHUTDOWN_HOOK.replace("STOP", stop)));
    }
    if fragment.needs("handle") {
        context.members.push(if runtime == Runtime::Interpreter { HANDLE } else { JVM_HANDLE }.to_owned());
    }
    if fragment.needs("db") {
        context
            .members
            .push(if runtime == Runtime::Interpreter { DATABASE } else { JVM_DATABASE.trim_end() }.to_owned());
    }
    context
}

fn properties(config: &Config) -> String {
    let settings: String = config.iter().map(|(key, value)| put("props", key, value)).collect();
    format!("{PROPERTIES}{settings}    return props;\n}}")
}

/// The members of a file for a JVM that stand in for what an experiment supplies.
pub(super) fn jvm_stand_ins(config: &Config) -> String {
    [JVM_HANDLE, JVM_DATABASE, &properties(config), &properties(&Config::new())].join("\n")
}

struct Client {
    class: &'static str,
    name: &'static str,
    settings: Vec<(&'static str, &'static str)>,
    first_call: Option<&'static str>,
}

fn producer(fragment: &Outline<'_>, config: &Config) -> Client {
    let (initializes, begins) = (fragment.has(&["initTransactions"]), fragment.has(&["beginTransaction"]));
    let id = (initializes || begins).then_some(("transactional.id", "my-transactional-id"));
    let first_call = (begins && !initializes).then_some("initTransactions()");
    Client { class: "KafkaProducer", name: "producer", settings: not_in(config, &[id]), first_call }
}

fn consumer(fragment: &Outline<'_>, config: &Config) -> Client {
    let uses_any = |methods: &[&str]| methods.iter().any(|method| fragment.has(&[".", method]));
    let commits = uses_any(&["commitSync", "commitAsync", "sendOffsetsToTransaction"]);
    let first_call = (!uses_any(&["subscribe", "assign"])).then_some(r#"subscribe(Pattern.compile(".*"))"#);
    // By default, a pattern finds a new topic only after five minutes.
    let settings =
        [commits.then_some(("enable.auto.commit", "false")), first_call.map(|_| ("metadata.max.age.ms", "1000"))];
    Client { class: "KafkaConsumer", name: "consumer", settings: not_in(config, &settings), first_call }
}

fn not_in<'a>(config: &Config, settings: &[Option<(&'a str, &'a str)>]) -> Vec<(&'a str, &'a str)> {
    settings.iter().flatten().copied().filter(|(key, _)| !config.contains_key(*key)).collect()
}

impl Client {
    fn factory(&self, defaults: &str) -> String {
        let Client { class, name, settings, first_call } = self;
        let settings: String = settings.iter().map(|(key, value)| put("config", key, value)).collect();
        let first_call = first_call.map(|call| format!("    {name}.{call};\n")).unwrap_or_default();
        format!(
            "static {class}<String, String> customary{class}(Map<?, ?> changes) {{\n    \
             Properties config = {defaults};\n{settings}    config.putAll(changes);\n    \
             {class}<String, String> {name} = new {class}<>(config);\n{first_call}    return {name};\n}}"
        )
    }
}

fn put(properties: &str, key: &str, value: &str) -> String {
    format!("    {properties}.put({}, {});\n", string_literal(key), string_literal(value))
}
