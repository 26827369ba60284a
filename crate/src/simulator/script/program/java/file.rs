//! Assembles the complete Java file for a script: its header comment, imports, fields, `main` and helper methods.
//!
//! The [`Writer`] has already translated the script into the body of `main`, and its plugins into nested classes. The
//! identifiers in that code select the sections of [`SUPPORT`], and the identifiers of both select the imports.

use super::Surroundings;
use super::admin::new_topic;
use super::coordination::{owner, predecessors};
use super::source::{Line, collect_identifiers, comment, layout, list, pascal_case};
use super::topics::needs_topic;
use super::writer::Writer;
use crate::protocol::node::NewTopic;
use crate::simulator::script::{ClientKind, Topic};

/// The fields and helpers of generated programs.
///
/// A section starts with `# NAME`, and is included if the code uses that identifier. The sections are scanned once, so
/// each must come before those that it uses.
///
/// Some sections have two versions: `NAME shared` for a program that shares state with others, and `NAME local`.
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

/// The class of a client's program, such as `ByHandApp` for `by-hand`.
///
/// The suffix `App` avoids a clash with any imported class. If an earlier client has the same class name, this client's
/// position in the file is appended, as in `ByHandApp2`.
pub(super) fn class_name(surroundings: &Surroundings<'_>, client: &str) -> String {
    let stem = pascal_case(client);
    let earlier = || surroundings.clients.iter().take_while(|other| other.name != client);
    let is_taken = earlier().any(|other| pascal_case(&other.name).eq_ignore_ascii_case(&stem));
    if is_taken { format!("{stem}App{}", earlier().count() + 1) } else { format!("{stem}App") }
}

/// The text of the file `<class>.java`.
pub(super) fn complete(writer: &Writer<'_>, class: &str) -> String {
    let classes_and_main = indented(&mut writer.classes.iter(), "    ") + &main_method(writer);
    // Each named result of a query is a field.
    let mut fields = String::new();
    for (java_type, name) in &writer.results {
        fields += &format!("    static {java_type} {name};\n");
    }
    let mut used = Vec::new();
    collect_identifiers(&format!("{fields}{classes_and_main}"), &mut used);

    let directory = format!("{}-state", pascal_case(writer.surroundings.name));
    let Support { fields: support_fields, helpers } = needed_support(writer, &directory, &mut used);
    let import_lines = imports(&used);
    let body =
        format!("{import_lines}\npublic class {class} {{\n{fields}{support_fields}\n{classes_and_main}{helpers}}}\n");

    // `STATE` is the field of `SUPPORT` that names the directory.
    let keeps_state = used.iter().any(|word| word == "STATE");
    let state_directory = if keeps_state { Some(directory.as_str()) } else { None };
    format!("{}\n{body}", header(writer, class, state_directory, body.is_ascii()))
}

/// Sections of [`SUPPORT`], indented as members of a class.
#[derive(Default)]
struct Support {
    fields: String,
    /// The methods and the nested classes.
    helpers: String,
}

/// Selects the sections of [`SUPPORT`] for the identifiers `used`, and adds to `used` the identifiers of those
/// sections.
///
/// `directory` is where the program keeps its state, if it has any.
fn needed_support(writer: &Writer<'_>, directory: &str, used: &mut Vec<String>) -> Support {
    let is_shared = writer.partners().next().is_some();
    let version = if is_shared { "shared" } else { "local" };

    let mut support = Support::default();
    for (heading, text) in SUPPORT.split("# ").filter_map(|section| section.split_once('\n')) {
        if !is_section_needed(heading, version, used) {
            continue;
        }

        // A section can use identifiers of its own, whose sections come later.
        let text = fill_section(text, writer, directory);
        collect_identifiers(&text, used);

        let lines = text.trim_end().lines().map(|line| with_margin("    ", line));
        // Only a method or a class has a body in braces.
        let is_field = !text.contains('{');
        if is_field {
            support.fields.extend(lines);
        } else {
            support.helpers.push('\n');
            support.helpers.extend(lines);
        }
    }
    support
}

/// Whether a file that has the identifiers `used` needs the section of [`SUPPORT`] with this heading, which is `NAME`
/// or `NAME VERSION`.
fn is_section_needed(heading: &str, wanted_version: &str, used: &[String]) -> bool {
    let name = match heading.split_once(' ') {
        Some((name, version)) if version == wanted_version => name,
        Some(_) => return false,
        None => heading,
    };
    used.iter().any(|word| word == name)
}

/// Replaces the `$` variables in a section of [`SUPPORT`].
fn fill_section(text: &str, writer: &Writer<'_>, directory: &str) -> String {
    let records = if writer.collects_records() { "List" } else { "Iterable" };
    let config = match writer.client.kind {
        ClientKind::Producer => "ProducerConfig",
        ClientKind::Consumer | ClientKind::ShareConsumer => "ConsumerConfig",
        ClientKind::Admin | ClientKind::Raw => "AdminClientConfig",
    };
    let consumer = if writer.is_share_consumer() { "KafkaShareConsumer" } else { "KafkaConsumer" };

    text.replace("$DIRECTORY", directory)
        .replace("$RECORDS", records)
        .replace("$CONFIG", config)
        .replace("$CONSUMER", consumer)
}

/// The imports for the identifiers that a file uses.
fn imports(used: &[String]) -> String {
    let mut imports = String::new();
    for (package, classes) in IMPORTS.iter().filter_map(|line| line.split_once(' ')) {
        for class in classes.split(' ') {
            if used.iter().any(|word| word == class) {
                imports += &format!("import {package}.{class};\n");
            }
        }
    }
    imports
}

/// Lays out lines behind a margin. The margin does not count towards their width, so they wrap as in the listing.
fn indented(lines: &mut dyn Iterator<Item = &Line>, margin: &str) -> String {
    layout(lines)
        .iter()
        .map(|line| with_margin(margin, &line.text))
        .collect()
}

fn with_margin(margin: &str, line: &str) -> String {
    if line.is_empty() { "\n".to_string() } else { format!("{margin}{line}\n") }
}

/// The method `main`, which first creates the topics that the script needs.
fn main_method(writer: &Writer<'_>) -> String {
    let mut preamble = vec!["if (args.length > 0) bootstrapServers = args[0];".to_string()];
    for topic in writer.surroundings.topics {
        let is_needed = writer
            .program
            .steps
            .iter()
            .any(|step| needs_topic(&step.what, &topic.name));
        if is_needed {
            preamble.push(topic_creation(topic));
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

/// The statement that creates a topic of the experiment.
fn topic_creation(topic: &Topic) -> String {
    let Topic { name, partitions, replication_factor, assignment, config } = topic.clone();
    let is_replicated = replication_factor > 1 || !assignment.is_empty();
    let configs = config.into_iter().collect();
    let topic = new_topic(&NewTopic { name, partitions, replication_factor, assignment, configs });
    if is_replicated {
        format!("createReplicatedTopic({topic}, {partitions});")
    } else {
        format!("createTopic({topic});")
    }
}

/// The command that starts a cluster like the experiment's, with the settings of its first broker.
fn cluster_command(surroundings: &Surroundings<'_>) -> String {
    let mut command = match surroundings.broker_configs.len() {
        1 => "steplog broker --memory".to_string(),
        count => format!("steplog cluster {count} --port 9092"),
    };
    if let Some(&config) = surroundings.broker_configs.first() {
        for (key, value) in config {
            command += &format!(" --set {key}={value}");
        }
    }
    command
}

/// The comment that says how to run the program, and how it differs from the experiment.
///
/// `state_directory` is `None` if the program keeps no state. `is_ascii` describes the rest of the file.
fn header(writer: &Writer<'_>, class: &str, state_directory: Option<&str>, is_ascii: bool) -> String {
    let surroundings = writer.surroundings;
    let indented_comment = |text: &str| comment(text).replacen("// ", "//   ", 1);
    let encoding = if is_ascii { "" } else { " -Dfile.encoding=UTF-8" };

    let mut lines = vec![
        comment(&format!("Client {} of the steplog experiment {}:", writer.client.name, surroundings.name)),
        comment(surroundings.title),
        comment("It makes the script's calls, and is not for production: it does not survive every"),
        comment("exception, such as that of a commit during a rebalance."),
        comment(""),
        comment("Needs Java 17 and Kafka 4.3. Start Apache Kafka or, if you have installed steplog,"),
        indented_comment(&cluster_command(surroundings)),
        comment("and run this file with kafka-clients 4.3.0 and its dependencies:"),
        indented_comment(&format!("java{encoding} -cp \"$KAFKA_HOME/libs/*\" {class}.java localhost:9092")),
    ];
    lines.extend(notes(writer, state_directory).iter().map(|note| comment(note)));
    lines.iter().map(|line| format!("{}\n", line.trim_end())).collect()
}

/// What else the header must say: the other programs to run, the directory with the state, and missing faults.
fn notes(writer: &Writer<'_>, state_directory: Option<&str>) -> Vec<String> {
    let surroundings = writer.surroundings;
    // `peers` are the translated programs. A client without one is named as it is in the experiment.
    let file = |client: &str| {
        let has_java = writer.peers.iter().any(|peer| peer.client == client);
        if has_java { class_name(surroundings, client) + ".java" } else { client.to_string() }
    };
    let earlier = list(&mut predecessors(writer.program).map(|(_, client)| file(owner(surroundings, client))));
    let partners = list(&mut writer.partners().map(|peer| file(&peer.client)));

    let mut notes = Vec::new();
    if !earlier.is_empty() {
        notes.push(format!("Run first: {earlier}"));
    }
    if !partners.is_empty() {
        notes.push(format!("Run at the same time, in the same directory: {partners}"));
    }
    if !earlier.is_empty() || !partners.is_empty() {
        notes
            .push(format!("All programs, if you have installed steplog: steplog java {} --out DIR", surroundings.name));
    }
    if let Some(directory) = state_directory {
        notes.push(format!("State is kept in ./{directory}. Delete it before you start over."));
    }
    if surroundings.has_faults {
        notes.push("The experiment also injects broker or network faults. This program does not.".to_string());
    }
    notes
}
