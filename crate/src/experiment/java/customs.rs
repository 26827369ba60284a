//! What a fragment of a Kafka application customarily uses without declaring it.

use std::cell::Cell;

use crate::java::{Context, Outline};
use crate::ordered::BTreeMap;
use crate::script::program::string_literal;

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

const HANDLE: &str = r#"static void handle(ConsumerRecord<?, ?> record) {
    System.out.println(record.topic() + "-" + record.partition() + "@" + record.offset() + " " + record.value());
}"#;

/// Of `java.util.function.Consumer` and the like, these are what a text about Kafka means.
const PREFERRED: &[&str] =
    &["org.apache.kafka.clients.consumer.Consumer", "org.apache.kafka.common.errors.TimeoutException"];

/// `config` is added to `props`, and `takes_config` is set if the fragment uses those.
pub(super) fn customs(fragment: &Outline<'_>, config: &Config, takes_config: &Cell<bool>) -> Context {
    let mut context = Context { preferred: PREFERRED.to_vec(), ..Context::default() };
    if fragment.needs("props") {
        context.members.push("static Properties props = customaryProperties();".to_owned());
    }
    for (name, declare) in [("producer", producer as fn(&Outline<'_>, &Config) -> String), ("consumer", consumer)] {
        if fragment.needs(name) {
            context.members.push(declare(fragment, config));
            context.resources.push(name);
        }
    }
    if !context.members.is_empty() {
        let put = |(key, value): (&String, &String)| {
            format!("    props.put({}, {});\n", string_literal(key), string_literal(value))
        };
        context
            .members
            .push(format!("{PROPERTIES}{}    return props;\n}}", config.iter().map(put).collect::<String>()));
        takes_config.set(takes_config.get() || fragment.is_fragment());
    }
    for name in ["log", "logger"].into_iter().filter(|name| fragment.needs(name)) {
        context.members.push(format!("static final Logger {name} = LoggerFactory.getLogger(\"app\");"));
    }
    if fragment.needs("running") {
        context.members.push(match fragment.has(&["running", "."]) {
            true => "static final AtomicBoolean running = new AtomicBoolean(true);".to_owned(),
            false => "static volatile boolean running = true;".to_owned(),
        });
    }
    if fragment.needs("handle") {
        context.members.push(HANDLE.to_owned());
    }
    context
}

fn producer(fragment: &Outline<'_>, config: &Config) -> String {
    let (initializes, begins) = (fragment.has(&["initTransactions"]), fragment.has(&["beginTransaction"]));
    let needs_id = (initializes || begins) && !config.contains_key("transactional.id");
    let setting = needs_id.then_some(r#""transactional.id", "my-transactional-id""#);
    client("KafkaProducer", "producer", setting, (begins && !initializes).then_some("initTransactions()"))
}

fn consumer(fragment: &Outline<'_>, config: &Config) -> String {
    let uses_any = |methods: &[&str]| methods.iter().any(|method| fragment.has(&[".", method]));
    let commits = uses_any(&["commitSync", "commitAsync", "sendOffsetsToTransaction"])
        && !config.contains_key("enable.auto.commit");
    let subscription = (!uses_any(&["subscribe", "assign"])).then_some(r#"subscribe(Pattern.compile(".*"))"#);
    client("KafkaConsumer", "consumer", commits.then_some(r#""enable.auto.commit", "false""#), subscription)
}

fn client(class: &str, name: &str, setting: Option<&str>, first_call: Option<&str>) -> String {
    let setting = setting.map(|pair| format!("    config.put({pair});\n")).unwrap_or_default();
    let first_call = first_call.map(|call| format!("    {name}.{call};\n")).unwrap_or_default();
    format!(
        "static final {class}<String, String> {name};\nstatic {{\n    Properties config = customaryProperties();\n\
         {setting}    {name} = new {class}<>(config);\n{first_call}}}"
    )
}
