//! The part of the export that translates console commands into the controls with the same effect. For example,
//! `kafka-topics.sh --create` becomes [`Control::CreateTopic`], and a console producer becomes a client of the file.
//!
//! "The file" is the experiment that the export writes. A command that it cannot repeat is *omitted*, which means that
//! the file only mentions it in a comment.

use super::{Export, free_name};
use crate::basics::ordered::BTreeMap;
use crate::kafka::tools::ToolKind;
use crate::lab::console::{Arguments, ConsoleEvent, ConsoleEventKind};
use crate::protocol::node::Duration;
use crate::simulator::experiment::{Acknowledgement, ClientCommand, Control, Target};
use crate::simulator::script::{Client, ClientKind};

/// The options of console producers and consumers that a client of the file carries out, or that change only output.
const CLIENT_OPTIONS: &str = "bootstrap-server topic group from-beginning isolation-level timeout-ms release reject \
    command-property producer-property consumer-property reader-property property formatter formatter-property";

/// A console producer or consumer that has become a client of the file.
struct ToolClient {
    name: String,
    /// How a producer reads its input. A consumer has `None`.
    input: Option<ProducerInput>,
}

struct ProducerInput {
    topic: String,
    /// What separates the key from the value, if the lines have keys.
    separator: Option<String>,
}

#[derive(Default)]
pub(super) struct Consoles {
    /// The running tools, by terminal.
    clients: BTreeMap<usize, ToolClient>,
    /// How many of the console's events have been added to the export.
    added_events: usize,
}

impl ToolClient {
    /// The control that sends a line of input. It is `None` for a consumer, and for a line that lacks its key.
    fn send(&self, line: &str) -> Option<Control> {
        let input = self.input.as_ref()?;
        let (key, value) = match &input.separator {
            Some(separator) => {
                let (key, value) = line.split_once(separator)?;
                (Some(key.to_owned()), value)
            }
            None => (None, line),
        };

        let topic = input.topic.clone();
        Some(Control::Send { client: self.name.clone(), topic, key, value: Some(value.to_owned()), partition: None })
    }

    fn close(self) -> Control {
        Control::Client { name: self.name, command: ClientCommand::Close }
    }
}

impl Export<'_> {
    /// Adds what the console's commands have done up to this instant.
    pub(super) fn add_console_events(&mut self, until: Duration) {
        let history = self.lab.console.history();
        while let Some(event) = history
            .get(self.consoles.added_events)
            .filter(|event| event.at <= until)
        {
            self.consoles.added_events += 1;
            for control in self.translate_console(event) {
                self.add_control(event.at, &control);
            }
        }
    }

    /// The controls that repeat a console event. What no control can express is written into the export directly, as a
    /// fault, a statement or a comment.
    fn translate_console(&mut self, ConsoleEvent { at, terminal, kind }: &ConsoleEvent) -> Vec<Control> {
        let clients = &mut self.consoles.clients;
        match kind {
            ConsoleEventKind::AddedBroker => vec![Control::AddBroker],
            ConsoleEventKind::Node { node, command, delay } => {
                if let Err(what) = self.faults.add(*at, *node, *command, *delay) {
                    self.omit(*at, &what);
                }
                Vec::new()
            }
            ConsoleEventKind::Input(text) => text
                .lines()
                .filter_map(|line| clients.get(terminal)?.send(line))
                .collect(),
            ConsoleEventKind::Exited(_) => Vec::from_iter(clients.remove(terminal).map(ToolClient::close)),
            // A command that was refused is neither repeated nor mentioned.
            ConsoleEventKind::Started { .. } if self.fails_at_once(*terminal) => Vec::new(),
            ConsoleEventKind::Started { kind: tool, args, source } => {
                let arguments = Arguments::new(args);
                if let Some(GroupConfigChanges { group, changes }) = group_config_changes(*tool, &arguments) {
                    for (key, value) in changes.split(',').filter_map(|change| change.split_once('=')) {
                        self.configure_group(*at, group, key, value);
                    }
                    return Vec::new();
                }

                let Some(controls) = self.translate_tool(*terminal, *tool, &arguments) else {
                    self.omit(*at, &format!("$ {source}"));
                    return Vec::new();
                };
                if self.consoles.clients.contains_key(terminal) && !arguments.has_only(CLIENT_OPTIONS) {
                    self.omit(*at, &format!("$ {source}. The file's client lacks some of these options"));
                }
                controls
            }
        }
    }

    /// Whether the tool that has just started in this terminal exits with status 1, and the terminal has no other event
    /// between the instant of that start and the exit.
    fn fails_at_once(&self, terminal: usize) -> bool {
        let (added, remaining) = self.lab.console.history().split_at(self.consoles.added_events);
        // The event that is being translated already counts as added.
        let start = added.last();

        for event in remaining.iter().filter(|event| event.terminal == terminal) {
            if let ConsoleEventKind::Exited(status) = event.kind {
                return status == 1;
            }
            if start.is_some_and(|start| event.at > start.at) {
                return false;
            }
        }
        false
    }

    /// The controls that do what a tool does. `None` if no controls can, or if the tool names no topic that still
    /// exists.
    fn translate_tool(&mut self, terminal: usize, kind: ToolKind, arguments: &Arguments) -> Option<Vec<Control>> {
        let topic = arguments
            .value("topic")
            .or_else(|| arguments.value("entity-name"))?
            .to_owned();
        // The topic as it is at the end of the run. It supplies the defaults that the broker chose for `--create`.
        let existing = self.lab.topics().into_iter().find(|known| known.name == topic)?;
        let partitions = arguments.value("partitions").and_then(|count| count.parse().ok());

        match kind {
            ToolKind::Topics if arguments.has("create") => Some(vec![Control::CreateTopic {
                name: topic,
                partitions: partitions.unwrap_or(existing.partitions),
                replication_factor: existing.replication_factor,
                config: arguments.pairs(&["config"]),
            }]),
            ToolKind::Topics if arguments.has("alter") => {
                Some(vec![Control::AddPartitions { topic, total: partitions? }])
            }
            ToolKind::Configs if arguments.value("entity-type").is_none_or(|entity| entity == "topics") => {
                topic_config_changes(&topic, arguments)
            }
            _ => Some(vec![self.add_tool_client(terminal, kind, topic, arguments)?]),
        }
    }

    /// Makes a console producer or consumer a client of the file, and returns the control that adds it. Returns `None`
    /// for any other tool, and for a consumer of one partition.
    fn add_tool_client(
        &mut self,
        terminal: usize,
        kind: ToolKind,
        topic: String,
        arguments: &Arguments,
    ) -> Option<Control> {
        let is_taken = |name: &str| {
            self.lab.experiment().client(name).is_some() || self.scripts.iter().any(|script| script.client.name == name)
        };
        let wanted = if kind == ToolKind::ConsoleProducer { "console-producer" } else { "console-consumer" };
        let name = free_name(wanted, is_taken);

        // The file's client gets the simulator's own `bootstrap.servers`, and cannot have unknown keys.
        let mut config = arguments.pairs(&["command-property", "producer-property", "consumer-property"]);
        let is_known = |key: &str| kind.client_keys().iter().any(|known| known.name == key);
        config.retain(|key, _| key != "bootstrap.servers" && is_known(key));

        let NewClient { client, control, input } = match kind {
            ToolKind::ConsoleProducer => producer(name.clone(), topic, config, arguments),
            ToolKind::ConsoleConsumer if !arguments.has("partition") => {
                consumer(name.clone(), topic, config, arguments)
            }
            ToolKind::ConsoleShareConsumer => share_consumer(name.clone(), topic, config, arguments),
            _ => return None,
        };

        // A tool whose settings a simulated client would refuse cannot be exported.
        self.experiment.simulated_client_config(&client).ok()?;
        self.consoles.clients.insert(terminal, ToolClient { name, input });
        Some(control)
    }
}

struct GroupConfigChanges<'a> {
    group: &'a str,
    /// The value of `--add-config`, such as `a=1,b=2`.
    changes: &'a str,
}

/// What the command changes, if it sets keys of a group.
fn group_config_changes(kind: ToolKind, arguments: &Arguments) -> Option<GroupConfigChanges<'_>> {
    if kind != ToolKind::Configs {
        return None;
    }

    let group = match arguments.value("entity-name") {
        Some(name) if arguments.value("entity-type") == Some("groups") => name,
        _ => arguments.value("group")?,
    };
    Some(GroupConfigChanges { group, changes: arguments.value("add-config")? })
}

/// A control for each change in `--add-config`. A list in brackets is not supported.
fn topic_config_changes(topic: &str, arguments: &Arguments) -> Option<Vec<Control>> {
    let changes = arguments.value("add-config")?;
    if changes.contains('[') {
        return None;
    }

    let mut controls = Vec::new();
    for change in changes.split(',') {
        let (key, value) = change.split_once('=')?;
        let target = Target::Topic { name: topic.to_owned() };
        controls.push(Control::Configure { target, key: key.to_owned(), value: value.to_owned() });
    }
    Some(controls)
}

/// What separates the key from the value in a console producer's lines, if they have keys.
fn key_separator(arguments: &Arguments) -> Option<String> {
    let mut reader = arguments.pairs(&["reader-property", "property"]);
    if reader.get("parse.key")? != "true" {
        return None;
    }
    Some(reader.remove("key.separator").unwrap_or_else(|| "\t".to_owned()))
}

/// The value of `--group`, or else `group.id`, which is then removed from `config`.
fn take_group(config: &mut BTreeMap<String, String>, arguments: &Arguments) -> Option<String> {
    match arguments.value("group") {
        Some(group) => Some(group.to_owned()),
        None => config.remove("group.id"),
    }
}

/// A console producer or consumer that is about to become a client of the file.
struct NewClient {
    /// The client as `control` will create it, so that its settings can be checked first.
    client: Client,
    control: Control,
    input: Option<ProducerInput>,
}

fn producer(name: String, topic: String, config: BTreeMap<String, String>, arguments: &Arguments) -> NewClient {
    let input = Some(ProducerInput { topic, separator: key_separator(arguments) });
    let client = Client { name: name.clone(), kind: ClientKind::Producer, config: config.clone() };
    NewClient { client, control: Control::AddProducer { name, config }, input }
}

fn consumer(name: String, topic: String, mut config: BTreeMap<String, String>, arguments: &Arguments) -> NewClient {
    let group = take_group(&mut config, arguments).unwrap_or_else(|| name.clone());
    if arguments.has("from-beginning") {
        config.insert("auto.offset.reset".to_owned(), "earliest".to_owned());
    }
    if let Some(level) = arguments.value("isolation-level") {
        config.insert("isolation.level".to_owned(), level.to_owned());
    }

    let client = Client::group_member(&name, &group, &config);
    NewClient { client, control: Control::AddConsumer { name, topics: vec![topic], group, config }, input: None }
}

fn share_consumer(
    name: String,
    topic: String,
    mut config: BTreeMap<String, String>,
    arguments: &Arguments,
) -> NewClient {
    let group = take_group(&mut config, arguments).unwrap_or_else(|| "console-share-consumer".to_owned());
    let acknowledgement = [Acknowledgement::Release, Acknowledgement::Reject]
        .into_iter()
        .find(|option| arguments.has(option.name()))
        .unwrap_or(Acknowledgement::Accept);

    let (client, _) = Client::share_member(&name, &group, acknowledgement, &config);
    let topics = vec![topic];
    let control = Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms: 0, config };
    NewClient { client, control, input: None }
}
