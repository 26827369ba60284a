//! A [`Control`] as the text of a share link. A control is an action on the running cluster, such as killing a node.
//! Its text is its kind and its arguments, separated by `/`.
//!
//! | text | remark |
//! |---|---|
//! | `add-broker` | |
//! | `create-topic/NAME/PARTITIONS/REPLICATION_FACTOR/KEY=VALUE…` | |
//! | `add-partitions/TOPIC/TOTAL` | |
//! | `add-producer/NAME/KEY=VALUE…` | |
//! | `add-consumer/NAME/GROUP/TOPIC,TOPIC/KEY=VALUE…` | |
//! | `add-share-consumer/NAME/GROUP/TOPIC,TOPIC/ACKNOWLEDGEMENT/MS/KEY=VALUE…` | |
//! | `acknowledge/CLIENT/ACKNOWLEDGEMENT` | |
//! | `client/NAME/COMMAND`, `transaction/CLIENT/COMMAND`, `node/ID/COMMAND` | |
//! | `send/CLIENT/TOPIC/key=K/value=V/partition=P` | the last three are optional |
//! | `send-bytes/CLIENT/TOPIC/PARTITION/KEY/VALUE/NAME/VALUE…` | `NAME/VALUE` repeats for each header |
//! | `stream/CLIENT/TOPIC/PER_SECOND/KEYS` | |
//! | `processing-time/CLIENT/MS` | |
//! | `configure/TARGET/KEY=VALUE` | `client/NAME`, `topic/NAME`, `node/ID` or `brokers` |
//! | `console/TERMINAL/LINE`, `shell/TERMINAL/LINE` | both enter a line in a terminal; see below |
//! | `signal/TERMINAL/SIGNAL` | |
//! | `run-java/NAME/FILE_NAME/TEXT/SETUP…` | `FILE_NAME/TEXT/SETUP` repeats for each file |
//! | `run-listing/NAME/COUNT/SUPPLIED…/COUNT/ARGUMENT…/FILE_NAME/TEXT/SETUP…` | `run-java` with two lists; see below |
//! | `add-instance/NAME/OF` | |
//! | `lose-response/ID` | |
//! | `java/NAME/FAULT` | |
//! | `stop-scenario` | |
//!
//! In an argument, `~` is written `~0` and `/` is written `~1`, as in a JSON pointer. Bytes are in URL-safe base64, and
//! `.` is null.
//!
//! `SETUP` is hidden Java code that runs before a file's `TEXT`. `SUPPLIED` is a declaration that steplog has added for
//! a name that the file uses without declaring it. `SUPPLIED` and `ARGUMENT` belong to the first file. Each `COUNT` is
//! the length of the list that follows it.
//!
//! `shell` exists for backward compatibility. Killing or starting a container, as with `docker kill`, takes simulated
//! time today, but took none in older releases, whose links must still replay that way:
//!
//! | line | written as | control |
//! |---|---|---|
//! | kills or starts a container | `shell/…` | [`Control::Console`] |
//! | the same, in an old link | `console/…` | [`Control::ConsoleWithoutDelays`] |
//! | any other | `console/…` | [`Control::Console`] |

use std::fmt::Display;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use super::parse_assignment;
use crate::basics::ordered::BTreeMap;
use crate::java::Source;
use crate::simulator::experiment::{
    Acknowledgement, ClientCommand, Control, JavaFault, NodeCommand, Signal, Target, TransactionControl,
};

/// The text of bytes that are null. It is not valid base64.
const NULL_BYTES: &str = ".";

/// The parts of a control's text, before they are escaped.
#[derive(Default)]
struct Parts(Vec<String>);

impl Parts {
    fn add(&mut self, parts: &[&dyn Display]) {
        self.0.extend(parts.iter().map(ToString::to_string));
    }

    fn add_pair(&mut self, key: &str, value: &dyn Display) {
        self.0.push(format!("{key}={value}"));
    }

    fn add_bytes(&mut self, bytes: Option<&[u8]>) {
        self.0
            .push(bytes.map_or_else(|| NULL_BYTES.to_owned(), |bytes| URL_SAFE_NO_PAD.encode(bytes)));
    }

    fn add_config(&mut self, config: &BTreeMap<String, String>) {
        for (key, value) in config {
            self.add_pair(key, value);
        }
    }

    /// Adds a list's length, and then its items.
    fn add_counted(&mut self, items: &[String]) {
        self.add(&[&items.len()]);
        self.0.extend_from_slice(items);
    }

    fn add_java(&mut self, name: &str, files: &[Source]) {
        match files.first() {
            Some(first) if !first.supplied.is_empty() || !first.arguments.is_empty() => {
                self.add(&[&"run-listing", &name]);
                self.add_counted(&first.supplied);
                self.add_counted(&first.arguments);
            }
            _ => self.add(&[&"run-java", &name]),
        }

        for file in files {
            self.add(&[&file.name, &file.text, &file.setup]);
        }
    }
}

pub(super) fn to_text(control: &Control) -> String {
    let mut parts = Parts::default();
    match control {
        Control::AddBroker => parts.add(&[&"add-broker"]),
        Control::CreateTopic { name, partitions, replication_factor, config } => {
            parts.add(&[&"create-topic", name, partitions, replication_factor]);
            parts.add_config(config);
        }
        Control::AddPartitions { topic, total } => parts.add(&[&"add-partitions", topic, total]),
        Control::AddProducer { name, config } => {
            parts.add(&[&"add-producer", name]);
            parts.add_config(config);
        }
        Control::AddConsumer { name, topics, group, config } => {
            parts.add(&[&"add-consumer", name, group, &topics.join(",")]);
            parts.add_config(config);
        }
        Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms, config } => {
            parts.add(&[&"add-share-consumer", name, group, &topics.join(","), &acknowledgement.name(), processing_ms]);
            parts.add_config(config);
        }
        Control::Acknowledge { client, acknowledgement } => {
            parts.add(&[&"acknowledge", client, &acknowledgement.name()])
        }
        Control::Client { name, command } => parts.add(&[&"client", name, &command.name()]),
        Control::Send { client, topic, key, value, partition } => {
            parts.add(&[&"send", client, topic]);
            if let Some(key) = key {
                parts.add_pair("key", key);
            }
            if let Some(partition) = partition {
                parts.add_pair("partition", partition);
            }
            if let Some(value) = value {
                parts.add_pair("value", value);
            }
        }
        Control::SendBytes { client, topic, partition, key, value, headers } => {
            parts.add(&[&"send-bytes", client, topic, partition]);
            parts.add_bytes(key.as_deref());
            parts.add_bytes(value.as_deref());
            for (name, value) in headers {
                parts.add(&[name]);
                parts.add_bytes(value.as_deref());
            }
        }
        Control::Stream { client, topic, per_second, keys } => parts.add(&[&"stream", client, topic, per_second, keys]),
        Control::ProcessingTime { client, ms } => parts.add(&[&"processing-time", client, ms]),
        Control::Transaction { client, command } => parts.add(&[&"transaction", client, &command.name()]),
        Control::Node { node, command } => parts.add(&[&"node", node, &command.name()]),
        Control::Configure { target, key, value } => {
            match target {
                Target::Client { name } => parts.add(&[&"configure", &"client", name]),
                Target::Topic { name } => parts.add(&[&"configure", &"topic", name]),
                Target::Node { id } => parts.add(&[&"configure", &"node", id]),
                Target::Brokers => parts.add(&[&"configure", &"brokers"]),
            }
            parts.add_pair(key, value);
        }
        Control::Console { terminal, line } => {
            let kind = if may_kill_or_start_container(line) { "shell" } else { "console" };
            parts.add(&[&kind, terminal, line]);
        }
        // This control comes only from an old link, and keeps that link's text.
        Control::ConsoleWithoutDelays { terminal, line } => parts.add(&[&"console", terminal, line]),
        Control::Signal { terminal, signal } => parts.add(&[&"signal", terminal, &signal.name()]),
        Control::AddInstance { name, of } => parts.add(&[&"add-instance", name, of]),
        Control::Java { name, fault } => parts.add(&[&"java", name, &fault.name()]),
        Control::LoseResponse { node } => parts.add(&[&"lose-response", node]),
        Control::StopScenario => parts.add(&[&"stop-scenario"]),
        Control::RunJava { name, files } => parts.add_java(name, files),
    }

    let escaped: Vec<String> = parts
        .0
        .iter()
        .map(|text| text.replace('~', "~0").replace('/', "~1"))
        .collect();
    escaped.join("/")
}

/// Reads a control, or returns `None` if the text is malformed.
pub(super) fn parse(text: &str) -> Option<Control> {
    let unescaped: Vec<String> = text
        .split('/')
        .map(|part| part.replace("~1", "/").replace("~0", "~"))
        .collect();
    let parts: Vec<&str> = unescaped.iter().map(String::as_str).collect();

    let configure = |target, pair| parse_assignment(pair).map(|(key, value)| Control::Configure { target, key, value });

    Some(match *parts.as_slice() {
        ["add-broker"] => Control::AddBroker,
        ["add-instance", name, of] => Control::AddInstance { name: name.into(), of: of.into() },
        ["java", name, fault] => Control::Java { name: name.into(), fault: JavaFault::named(fault)? },
        ["lose-response", node] => Control::LoseResponse { node: node.parse().ok()? },
        ["stop-scenario"] => Control::StopScenario,
        ["create-topic", name, partitions, replication_factor, ref pairs @ ..] => Control::CreateTopic {
            name: name.into(),
            partitions: partitions.parse().ok()?,
            replication_factor: replication_factor.parse().ok()?,
            config: parse_pairs(pairs)?,
        },
        ["add-partitions", topic, total] => Control::AddPartitions { topic: topic.into(), total: total.parse().ok()? },
        ["add-producer", name, ref pairs @ ..] => {
            Control::AddProducer { name: name.into(), config: parse_pairs(pairs)? }
        }
        ["add-consumer", name, group, topics, ref pairs @ ..] => Control::AddConsumer {
            name: name.into(),
            topics: topics.split(',').map(str::to_owned).collect(),
            group: group.into(),
            config: parse_pairs(pairs)?,
        },
        ["add-share-consumer", name, group, topics, acknowledgement, ms, ref pairs @ ..] => Control::AddShareConsumer {
            name: name.into(),
            topics: topics.split(',').map(str::to_owned).collect(),
            group: group.into(),
            acknowledgement: Acknowledgement::named(acknowledgement)?,
            processing_ms: ms.parse().ok()?,
            config: parse_pairs(pairs)?,
        },
        ["acknowledge", client, acknowledgement] => {
            Control::Acknowledge { client: client.into(), acknowledgement: Acknowledgement::named(acknowledgement)? }
        }
        ["client", name, command] => Control::Client { name: name.into(), command: ClientCommand::named(command)? },
        ["send", client, topic, ref pairs @ ..] => {
            let mut fields = parse_pairs(pairs)?;
            let key = fields.remove("key");
            let value = fields.remove("value");
            let partition = match fields.remove("partition") {
                Some(number) => Some(number.parse().ok()?),
                None => None,
            };
            if !fields.is_empty() {
                return None;
            }
            Control::Send { client: client.into(), topic: topic.into(), key, value, partition }
        }
        ["send-bytes", client, topic, partition, key, value, ref headers @ ..] => {
            let (headers, []) = headers.as_chunks() else { return None };
            let header = |[name, value]: &[&str; 2]| Some((name.to_string(), decode_bytes(value).ok()?));
            Control::SendBytes {
                client: client.into(),
                topic: topic.into(),
                partition: partition.parse().ok()?,
                key: decode_bytes(key).ok()?,
                value: decode_bytes(value).ok()?,
                headers: headers.iter().map(header).collect::<Option<_>>()?,
            }
        }
        ["stream", client, topic, per_second, keys] => Control::Stream {
            client: client.into(),
            topic: topic.into(),
            per_second: per_second.parse().ok()?,
            keys: keys.parse().ok()?,
        },
        ["processing-time", client, ms] => Control::ProcessingTime { client: client.into(), ms: ms.parse().ok()? },
        ["transaction", client, command] => {
            Control::Transaction { client: client.into(), command: TransactionControl::named(command)? }
        }
        ["node", node, command] => Control::Node { node: node.parse().ok()?, command: NodeCommand::named(command)? },
        ["configure", "client", name, pair] => configure(Target::Client { name: name.into() }, pair)?,
        ["configure", "topic", name, pair] => configure(Target::Topic { name: name.into() }, pair)?,
        ["configure", "node", id, pair] => configure(Target::Node { id: id.parse().ok()? }, pair)?,
        ["configure", "brokers", pair] => configure(Target::Brokers, pair)?,
        // Only an old link has such a line under `console/`, and its release ran the line in no time.
        ["console", terminal, line] if may_kill_or_start_container(line) => {
            Control::ConsoleWithoutDelays { terminal: terminal.parse().ok()?, line: line.into() }
        }
        ["console" | "shell", terminal, line] => {
            Control::Console { terminal: terminal.parse().ok()?, line: line.into() }
        }
        ["signal", terminal, signal] => {
            Control::Signal { terminal: terminal.parse().ok()?, signal: Signal::named(signal)? }
        }
        ["run-java", name, ref rest @ ..] => Control::RunJava { name: name.into(), files: parse_sources(rest)? },
        ["run-listing", name, ref rest @ ..] => {
            let (supplied, rest) = split_counted(rest)?;
            let (arguments, rest) = split_counted(rest)?;
            let mut files = parse_sources(rest)?;
            let first = files.first_mut()?;
            first.supplied = supplied;
            first.arguments = arguments;
            Control::RunJava { name: name.into(), files }
        }
        _ => return None,
    })
}

fn may_kill_or_start_container(line: &str) -> bool {
    let mentions_container_tool = line.contains("docker") || line.contains("podman");
    mentions_container_tool && (line.contains("kill") || line.contains("start"))
}

/// Parses parts of the form `KEY=VALUE`.
fn parse_pairs(parts: &[&str]) -> Option<BTreeMap<String, String>> {
    parts.iter().map(|part| parse_assignment(part)).collect()
}

/// Parses files, each from three parts: its name, its text and its set-up.
fn parse_sources(parts: &[&str]) -> Option<Vec<Source>> {
    let (files, []) = parts.as_chunks() else { return None };
    let sources = files
        .iter()
        .map(|&[name, text, setup]| Source::new(name.into(), text, setup));
    Some(sources.collect())
}

fn decode_bytes(part: &str) -> Result<Option<Vec<u8>>, base64::DecodeError> {
    if part == NULL_BYTES { Ok(None) } else { URL_SAFE_NO_PAD.decode(part).map(Some) }
}

/// Splits off a list that begins with its length. Returns its items, and the parts after it.
fn split_counted<'a>(parts: &'a [&'a str]) -> Option<(Vec<String>, &'a [&'a str])> {
    let (count, parts) = parts.split_first()?;
    let (items, rest) = parts.split_at_checked(count.parse().ok()?)?;
    Some((items.iter().map(|item| item.to_string()).collect(), rest))
}
