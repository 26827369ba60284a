//! The complete source file around a program's lines: header, imports, fields, `main` and helpers.

use super::Surroundings;
use super::admin::new_topic;
use super::condition::{owner, predecessors};
use super::source::{Line, collect_identifiers, comment, layout, list, pascal_case};
use super::topics::needs_topic;
use super::writer::Writer;
use crate::node::NewTopic;
use crate::script::{ClientKind, Topic};

/// Fields and helpers. A section starts with `# NAME` and is included if the code uses that identifier, so it must come
/// before the sections that it uses. Of `NAME shared` and `NAME local`, the first is for programs that share state.
const SUPPORT: &str = include_str!("support.txt");

/// Each package, followed by the classes that may be imported from it.
const IMPORTS: [&str; 19] = [
    "java.io IOException UncheckedIOException",
    "java.net URLDecoder URLEncoder",
    "java.nio.channels FileChannel",
    "java.nio.charset StandardCharsets",
    "java.nio.file Files Path StandardCopyOption StandardOpenOption",
    "java.time Duration",
    "java.util ArrayList Arrays Collection Comparator HashMap List Map Objects Optional Properties Scanner Set",
    "java.util.concurrent Callable CompletableFuture ConcurrentHashMap ExecutionException ExecutorService \
     Executors Future Semaphore",
    "java.util.regex Pattern",
    "org.apache.kafka.clients.admin Admin AdminClientConfig AlterConfigOp ConfigEntry ListShareGroupOffsetsSpec \
     MemberDescription NewPartitionReassignment NewPartitions NewTopic OffsetSpec QuorumInfo RecordsToDelete \
     ShareMemberDescription TransactionDescription",
    "org.apache.kafka.clients.consumer AcknowledgeType CloseOptions ConsumerConfig ConsumerGroupMetadata \
     ConsumerInterceptor ConsumerRebalanceListener ConsumerRecord ConsumerRecords KafkaConsumer KafkaShareConsumer \
     OffsetAndMetadata",
    "org.apache.kafka.clients.producer KafkaProducer Partitioner ProducerConfig ProducerInterceptor ProducerRecord \
     RecordMetadata",
    "org.apache.kafka.common Cluster ElectionType KafkaException Node TopicPartition TopicPartitionInfo",
    "org.apache.kafka.common.config ConfigResource",
    "org.apache.kafka.common.errors TopicExistsException",
    "org.apache.kafka.common.header Header",
    "org.apache.kafka.common.header.internals RecordHeader",
    "org.apache.kafka.common.serialization StringDeserializer StringSerializer",
    "org.apache.kafka.common.utils Utils",
];

/// `ByHandApp` for `by-hand`. No imported class ends in `App`; a name that is taken gets the client's number.
pub(super) fn class_name(surroundings: &Surroundings<'_>, client: &str) -> String {
    let stem = pascal_case(client);
    let earlier = || surroundings.clients.iter().take_while(|other| other.name != client);
    match earlier().any(|other| pascal_case(&other.name).eq_ignore_ascii_case(&stem)) {
        true => format!("{stem}App{}", earlier().count() + 1),
        false => format!("{stem}App"),
    }
}

pub(super) fn complete(writer: &Writer<'_>, class: &str) -> String {
    let surroundings = writer.surroundings;
    let main = main_method(writer);
    let code = indented(&mut writer.classes.iter(), "    ") + &main;
    let mut fields = String::new();
    let mut used = Vec::new();
    for (class, name) in &writer.results {
        fields += &format!("    static {class} {name};\n");
    }
    collect_identifiers(&format!("{fields}{code}"), &mut used);
    let is_shared = writer.partners().next().is_some();
    let variant = if is_shared { " shared" } else { " local" };
    let directory = format!("{}-state", pascal_case(surroundings.name));
    let records = if writer.collects_records() { "List" } else { "Iterable" };
    let config = match writer.client.kind {
        ClientKind::Producer => "ProducerConfig",
        ClientKind::Consumer | ClientKind::ShareConsumer => "ConsumerConfig",
        ClientKind::Admin | ClientKind::Raw => "AdminClientConfig",
    };
    let consumer = if writer.is_share_consumer() { "KafkaShareConsumer" } else { "KafkaConsumer" };
    let mut helpers = String::new();
    for (name, text) in SUPPORT.split("# ").filter_map(|section| section.split_once('\n')) {
        if !used.iter().any(|word| word == name.trim_end_matches(variant)) {
            continue;
        }
        let text = text
            .replace("$DIRECTORY", &directory)
            .replace("$RECORDS", records)
            .replace("$CONFIG", config);
        let text = text.replace("$CONSUMER", consumer);
        collect_identifiers(&text, &mut used);
        let lines = text.trim_end().lines().map(|line| with_margin("    ", line));
        match text.contains('{') {
            true => helpers.extend(["\n".to_string()].into_iter().chain(lines)),
            false => fields.extend(lines),
        }
    }
    let uses = |name: &str| used.iter().any(|word| word == name);
    let mut imports = String::new();
    for (package, classes) in IMPORTS.iter().filter_map(|line| line.split_once(' ')) {
        imports.extend(
            classes
                .split(' ')
                .filter(|class| uses(class))
                .map(|class| format!("import {package}.{class};\n")),
        );
    }
    let body = format!("{imports}\npublic class {class} {{\n{fields}\n{code}{helpers}}}\n");
    let state = uses("STATE").then_some(directory.as_str());
    format!("{}\n{body}", header(writer, class, state, body.is_ascii()))
}

/// The margin does not count towards a line's width, so that lines wrap as in the listing.
fn indented(lines: &mut dyn Iterator<Item = &Line>, margin: &str) -> String {
    layout(lines)
        .iter()
        .map(|line| with_margin(margin, &line.text))
        .collect()
}

fn with_margin(margin: &str, line: &str) -> String {
    if line.is_empty() { "\n".to_string() } else { format!("{margin}{line}\n") }
}

fn main_method(writer: &Writer<'_>) -> String {
    let surroundings = writer.surroundings;
    let mut preamble = vec!["if (args.length > 0) bootstrapServers = args[0];".to_string()];
    for topic in surroundings.topics {
        if writer
            .program
            .steps
            .iter()
            .any(|step| needs_topic(&step.what, &topic.name))
        {
            let configs = topic
                .config
                .iter()
                .map(|(key, value)| (key.clone(), value.clone()))
                .collect();
            let Topic { name, partitions, replication_factor, assignment, .. } = topic.clone();
            let topic = NewTopic { name, partitions, replication_factor, assignment, configs };
            preamble.push(match replication_factor > 1 || !topic.assignment.is_empty() {
                true => format!("createReplicatedTopic({}, {partitions});", new_topic(&topic)),
                false => format!("createTopic({});", new_topic(&topic)),
            });
        }
    }
    preamble.push(String::new());
    let preamble: Vec<Line> = preamble
        .into_iter()
        .map(|text| Line { text, ..Line::default() })
        .collect();
    let body = indented(&mut preamble.iter().chain(&writer.lines), "        ");
    format!("    public static void main(String[] args) throws Exception {{\n{body}    }}\n")
}

/// The comment that says how to run the program, and how it differs from the experiment.
fn header(writer: &Writer<'_>, class: &str, state: Option<&str>, is_ascii: bool) -> String {
    let surroundings = writer.surroundings;
    let mut cluster = match surroundings.broker_configs.len() {
        1 => "steplog broker --memory".to_string(),
        count => format!("steplog cluster {count} --port 9092"),
    };
    for (key, value) in surroundings.broker_configs.iter().take(1).copied().flatten() {
        cluster += &format!(" --set {key}={value}");
    }
    let encoding = if is_ascii { "" } else { " -Dfile.encoding=UTF-8" };
    let mut text = [
        format!("Client {} of the steplog experiment {}:", writer.client.name, surroundings.name),
        surroundings.title.to_string(),
        "It makes the script's calls, and is not for production: it does not survive every".to_string(),
        "exception, such as that of a commit during a rebalance.".to_string(),
        String::new(),
        "Needs Java 17 and Kafka 4.3. Start Apache Kafka or, if you have installed steplog,".to_string(),
    ]
    .map(|line| comment(&line))
    .to_vec();
    let command = |text: &str| comment(text).replacen("// ", "//   ", 1);
    text.push(command(&cluster));
    text.push("// and run this file with kafka-clients 4.3.0 and its dependencies:".to_string());
    text.push(command(&format!("java{encoding} -cp \"$KAFKA_HOME/libs/*\" {class}.java localhost:9092")));
    let mut note = |note: String| text.push(comment(&note));
    let file = |client: &str| {
        let has_java = writer.peers.iter().any(|peer| peer.client == client);
        if has_java { class_name(surroundings, client) + ".java" } else { client.to_string() }
    };
    let earlier = list(&mut predecessors(writer.program).map(|(_, client)| file(owner(surroundings, client))));
    if !earlier.is_empty() {
        note(format!("Run first: {earlier}"));
    }
    let partners = list(&mut writer.partners().map(|peer| file(&peer.client)));
    if !partners.is_empty() {
        note(format!("Run at the same time, in the same directory: {partners}"));
    }
    if !earlier.is_empty() || !partners.is_empty() {
        note(format!("All programs, if you have installed steplog: steplog java {} --out DIR", surroundings.name));
    }
    if let Some(directory) = state {
        note(format!("State is kept in ./{directory}. Delete it before you start over."));
    }
    if surroundings.has_faults {
        note("The experiment also injects broker or network faults. This program does not.".to_string());
    }
    text.iter().map(|line| format!("{}\n", line.trim_end())).collect()
}
