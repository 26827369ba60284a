//! A [`Control`] as the text of a share link: its kind and its arguments, separated by `/`.
//!
//! | text | |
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
//! | `stream/CLIENT/TOPIC/PER_SECOND/KEYS` | |
//! | `processing-time/CLIENT/MS` | |
//! | `configure/TARGET/KEY=VALUE` | `client/NAME`, `topic/NAME`, `node/ID` or `brokers` |
//! | `console/TERMINAL/LINE`, `signal/TERMINAL/SIGNAL` | |
//! | `shell/TERMINAL/LINE` | a line with `docker kill` or `docker start`, which take no time in `console` |
//! | `run-java/NAME/FILE_NAME/TEXT/SETUP…` | the last three for each file |
//! | `run-listing/NAME/COUNT/SUPPLIED…/COUNT/ARGUMENT…/FILE_NAME/TEXT/SETUP…` | the same, with the first file's supplied declarations and arguments |
//! | `add-instance/NAME/OF` | |
//! | `lose-response/ID` | |
//! | `java/NAME/FAULT` | |
//!
//! In an argument, `~` is written `~0` and `/` is written `~1`, as in a JSON pointer.

use std::fmt::Display;

use crate::experiment::{
    Acknowledgement, ClientCommand, Control, JavaFault, NodeCommand, Signal, Target, TransactionControl,
};
use crate::java::Source;
use crate::ordered::BTreeMap;

pub(super) fn write(control: &Control) -> String {
    let mut arguments: Vec<String> = Vec::new();
    let mut add = |more: &[&dyn Display], config: &BTreeMap<String, String>| {
        arguments.extend(more.iter().map(ToString::to_string));
        arguments.extend(config.iter().map(|(key, value)| format!("{key}={value}")));
    };
    let none = &BTreeMap::new();
    match control {
        Control::AddBroker => add(&[&"add-broker"], none),
        Control::CreateTopic { name, partitions, replication_factor, config } => {
            add(&[&"create-topic", name, partitions, replication_factor], config);
        }
        Control::AddPartitions { topic, total } => add(&[&"add-partitions", topic, total], none),
        Control::AddProducer { name, config } => add(&[&"add-producer", name], config),
        Control::AddConsumer { name, topics, group, config } => {
            add(&[&"add-consumer", name, group, &topics.join(",")], config);
        }
        Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms, config } => {
            add(
                &[&"add-share-consumer", name, group, &topics.join(","), &acknowledgement.name(), processing_ms],
                config,
            );
        }
        Control::Acknowledge { client, acknowledgement } => {
            add(&[&"acknowledge", client, &acknowledgement.name()], none)
        }
        Control::Client { name, command } => add(&[&"client", name, &command.name()], none),
        Control::Send { client, topic, key, value, partition } => {
            let fields =
                [("key", key.clone()), ("value", value.clone()), ("partition", partition.map(|p| p.to_string()))];
            let fields = fields
                .into_iter()
                .filter_map(|(name, text)| Some((name.to_owned(), text?)));
            add(&[&"send", client, topic], &fields.collect());
        }
        Control::Stream { client, topic, per_second, keys } => add(&[&"stream", client, topic, per_second, keys], none),
        Control::ProcessingTime { client, ms } => add(&[&"processing-time", client, ms], none),
        Control::Transaction { client, command } => add(&[&"transaction", client, &command.name()], none),
        Control::Node { node, command } => add(&[&"node", node, &command.name()], none),
        Control::Configure { target, key, value } => {
            let setting = &BTreeMap::from([(key.clone(), value.clone())]);
            match target {
                Target::Client { name } => add(&[&"configure", &"client", name], setting),
                Target::Topic { name } => add(&[&"configure", &"topic", name], setting),
                Target::Node { id } => add(&[&"configure", &"node", id], setting),
                Target::Brokers => add(&[&"configure", &"brokers"], setting),
            }
        }
        Control::Console { terminal, line } if may_have_delays(line) => add(&[&"shell", terminal, line], none),
        Control::Console { terminal, line } | Control::ConsoleWithoutDelays { terminal, line } => {
            add(&[&"console", terminal, line], none)
        }
        Control::Signal { terminal, signal } => add(&[&"signal", terminal, &signal.name()], none),
        Control::AddInstance { name, of } => add(&[&"add-instance", name, of], none),
        Control::Java { name, fault } => add(&[&"java", name, &fault.name()], none),
        Control::LoseResponse { node } => add(&[&"lose-response", node], none),
        Control::StopScenario => add(&[&"stop-scenario"], none),
        Control::RunJava { name, files } => {
            match files
                .first()
                .filter(|own| !own.supplied.is_empty() || !own.arguments.is_empty())
            {
                Some(own) => {
                    add(&[&"run-listing", name], none);
                    for list in [&own.supplied, &own.arguments] {
                        add(&[&list.len()], none);
                        list.iter().for_each(|item| add(&[item], none));
                    }
                }
                None => add(&[&"run-java", name], none),
            }
            files
                .iter()
                .for_each(|file| add(&[&file.name, &file.text, &file.setup], none));
        }
    }
    let escaped: Vec<String> = arguments
        .iter()
        .map(|text| text.replace('~', "~0").replace('/', "~1"))
        .collect();
    escaped.join("/")
}

/// `None` if the text is malformed.
pub(super) fn parse(text: &str) -> Option<Control> {
    let arguments: Vec<String> = text
        .split('/')
        .map(|text| text.replace("~1", "/").replace("~0", "~"))
        .collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let config = |pairs: &[&str]| {
        pairs
            .iter()
            .map(|pair| super::assignment(pair))
            .collect::<Option<BTreeMap<_, _>>>()
    };
    let configure =
        |target, pair| super::assignment(pair).map(|(key, value)| Control::Configure { target, key, value });
    Some(match *arguments.as_slice() {
        ["add-broker"] => Control::AddBroker,
        ["add-instance", name, of] => Control::AddInstance { name: name.into(), of: of.into() },
        ["java", name, fault] => Control::Java { name: name.into(), fault: JavaFault::named(fault)? },
        ["lose-response", node] => Control::LoseResponse { node: node.parse().ok()? },
        ["stop-scenario"] => Control::StopScenario,
        ["create-topic", name, partitions, replication_factor, ref pairs @ ..] => Control::CreateTopic {
            name: name.into(),
            partitions: partitions.parse().ok()?,
            replication_factor: replication_factor.parse().ok()?,
            config: config(pairs)?,
        },
        ["add-partitions", topic, total] => Control::AddPartitions { topic: topic.into(), total: total.parse().ok()? },
        ["add-producer", name, ref pairs @ ..] => Control::AddProducer { name: name.into(), config: config(pairs)? },
        ["add-consumer", name, group, topics, ref pairs @ ..] => Control::AddConsumer {
            name: name.into(),
            topics: topics.split(',').map(str::to_owned).collect(),
            group: group.into(),
            config: config(pairs)?,
        },
        ["add-share-consumer", name, group, topics, acknowledgement, ms, ref pairs @ ..] => Control::AddShareConsumer {
            name: name.into(),
            topics: topics.split(',').map(str::to_owned).collect(),
            group: group.into(),
            acknowledgement: Acknowledgement::named(acknowledgement)?,
            processing_ms: ms.parse().ok()?,
            config: config(pairs)?,
        },
        ["acknowledge", client, acknowledgement] => {
            Control::Acknowledge { client: client.into(), acknowledgement: Acknowledgement::named(acknowledgement)? }
        }
        ["client", name, command] => Control::Client { name: name.into(), command: ClientCommand::named(command)? },
        ["send", client, topic, ref pairs @ ..] => {
            let mut fields = config(pairs)?;
            let key = fields.remove("key");
            let value = fields.remove("value");
            let partition = fields
                .remove("partition")
                .map(|number| number.parse())
                .transpose()
                .ok()?;
            let send = Control::Send { client: client.into(), topic: topic.into(), key, value, partition };
            fields.is_empty().then_some(send)?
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
        ["console", terminal, line] if may_have_delays(line) => {
            Control::ConsoleWithoutDelays { terminal: terminal.parse().ok()?, line: line.into() }
        }
        ["console" | "shell", terminal, line] => {
            Control::Console { terminal: terminal.parse().ok()?, line: line.into() }
        }
        ["signal", terminal, signal] => {
            Control::Signal { terminal: terminal.parse().ok()?, signal: Signal::named(signal)? }
        }
        ["run-java", name, ref parts @ ..] => Control::RunJava { name: name.into(), files: sources(parts)? },
        ["run-listing", name, ref parts @ ..] => {
            let (supplied, parts) = counted(parts)?;
            let (arguments, parts) = counted(parts)?;
            let mut files = sources(parts)?;
            let own = files.first_mut()?;
            own.supplied = supplied;
            own.arguments = arguments;
            Control::RunJava { name: name.into(), files }
        }
        _ => return None,
    })
}

fn may_have_delays(line: &str) -> bool {
    [["docker", "podman"], ["kill", "start"]]
        .iter()
        .all(|words| words.iter().any(|word| line.contains(word)))
}

fn sources(parts: &[&str]) -> Option<Vec<Source>> {
    let (files, []) = parts.as_chunks() else { return None };
    Some(
        files
            .iter()
            .map(|&[name, text, setup]| Source::new(name.into(), text, setup))
            .collect(),
    )
}

/// A list that begins with its length, and the parts after it.
fn counted<'a>(parts: &'a [&'a str]) -> Option<(Vec<String>, &'a [&'a str])> {
    let (count, parts) = parts.split_first()?;
    let (items, rest) = parts.split_at_checked(count.parse().ok()?)?;
    Some((items.iter().map(|item| item.to_string()).collect(), rest))
}
