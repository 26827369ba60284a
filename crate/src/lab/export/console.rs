//! Console commands as the controls that have the same effect.

use super::{Export, free_name};
use crate::console::{Arguments, ConsoleEvent, ConsoleEventKind};
use crate::experiment::{Acknowledgement, Client, ClientCommand, ClientKind, Control, Target};
use crate::node::Duration;
use crate::ordered::BTreeMap;
use crate::tools::ToolKind;

/// A console producer or consumer that has become a client of the file.
struct ToolClient {
    name: String,
    /// For a producer: its topic, and what separates key and value if it reads keys.
    input: Option<(String, Option<String>)>,
}

#[derive(Default)]
pub(super) struct Consoles {
    /// By terminal.
    clients: BTreeMap<usize, ToolClient>,
    /// How many of the console's events have been added.
    added: usize,
}

impl ToolClient {
    fn send(&self, line: &str) -> Option<Control> {
        let (topic, separator) = self.input.clone()?;
        let (key, value) = match separator {
            Some(separator) => line
                .split_once(&separator)
                .map(|(key, value)| (Some(key.to_owned()), value))?,
            None => (None, line),
        };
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
        while let Some(event) = history.get(self.consoles.added).filter(|event| event.at <= until) {
            self.consoles.added += 1;
            for control in self.translate_console(event) {
                self.add_control(event.at, &control);
            }
        }
    }

    fn translate_console(&mut self, ConsoleEvent { at, terminal, kind }: &ConsoleEvent) -> Vec<Control> {
        let clients = &mut self.consoles.clients;
        match kind {
            ConsoleEventKind::AddedBroker => vec![Control::AddBroker],
            ConsoleEventKind::Node { node, command, delay } => {
                self.faults
                    .add(*at, *node, *command, *delay)
                    .unwrap_or_else(|what| self.omit(*at, &what));
                Vec::new()
            }
            ConsoleEventKind::Input(text) => text
                .lines()
                .filter_map(|line| clients.get(terminal)?.send(line))
                .collect(),
            ConsoleEventKind::Exited(_) => Vec::from_iter(clients.remove(terminal).map(ToolClient::close)),
            ConsoleEventKind::Started { .. } if self.has_failed(*terminal) => Vec::new(),
            ConsoleEventKind::Started { kind, args, source } => {
                let arguments = Arguments::new(args);
                let of_group = self
                    .translate_group_configs(*at, *kind, &arguments)
                    .map(|()| Vec::new());
                of_group
                    .or_else(|| self.translate_tool(*terminal, *kind, &arguments))
                    .unwrap_or_else(|| {
                        self.omit(*at, &format!("$ {source}"));
                        Vec::new()
                    })
            }
        }
    }

    /// Whether the tool that has just started exits with an error, before it has read anything.
    fn has_failed(&self, terminal: usize) -> bool {
        let (past, later) = self.lab.console.history().split_at(self.consoles.added);
        let is_later = |event: &ConsoleEvent| past.last().is_some_and(|start| event.at > start.at);
        let mut own = later.iter().filter(|event| event.terminal == terminal);
        let next = own.find(|event| matches!(event.kind, ConsoleEventKind::Exited(_)) || is_later(event));
        next.is_some_and(|event| matches!(event.kind, ConsoleEventKind::Exited(1)))
    }

    /// `None` unless the command sets keys of a group.
    fn translate_group_configs(&mut self, at: Duration, kind: ToolKind, arguments: &Arguments) -> Option<()> {
        let entity = arguments
            .value("entity-name")
            .filter(|_| arguments.value("entity-type") == Some("groups"));
        let group = entity
            .or(arguments.value("group"))
            .filter(|_| kind == ToolKind::Configs)?;
        for (key, value) in arguments
            .value("add-config")?
            .split(',')
            .filter_map(|change| change.split_once('='))
        {
            self.configure_group(at, group, key, value);
        }
        Some(())
    }

    fn translate_tool(&mut self, terminal: usize, kind: ToolKind, arguments: &Arguments) -> Option<Vec<Control>> {
        let topic = arguments
            .value("topic")
            .or_else(|| arguments.value("entity-name"))?
            .to_owned();
        let existing = self.lab.topics().into_iter().find(|known| known.name == topic)?;
        let partitions = arguments.value("partitions").and_then(|count| count.parse().ok());
        let name = free_name(
            &format!("console-{}", if kind == ToolKind::ConsoleProducer { "producer" } else { "consumer" }),
            |name| {
                self.lab.experiment().client(name).is_some()
                    || self.scripts.iter().any(|script| script.client.name == name)
            },
        );
        let mut config = arguments.pairs(&["command-property", "producer-property", "consumer-property"]);
        config.retain(|name, _| name != "bootstrap.servers" && kind.client_keys().iter().any(|key| key.name == name));
        let (control, client, tool_input) = match kind {
            ToolKind::Topics if arguments.has("create") => {
                let partitions = partitions.unwrap_or(existing.partitions);
                let replication_factor = existing.replication_factor;
                let config = arguments.pairs(&["config"]);
                return Some(vec![Control::CreateTopic { name: topic, partitions, replication_factor, config }]);
            }
            ToolKind::Topics if arguments.has("alter") => {
                return Some(vec![Control::AddPartitions { topic, total: partitions? }]);
            }
            ToolKind::Configs if arguments.value("entity-type").is_none_or(|kind| kind == "topics") => {
                let changes = arguments
                    .value("add-config")
                    .filter(|changes| !changes.contains('['))?;
                let configure = |(key, value): (&str, &str)| Control::Configure {
                    target: Target::Topic { name: topic.clone() },
                    key: key.to_owned(),
                    value: value.to_owned(),
                };
                return changes
                    .split(',')
                    .map(|change| change.split_once('=').map(configure))
                    .collect();
            }
            ToolKind::ConsoleProducer => {
                let mut reader = arguments.pairs(&["reader-property", "property"]);
                let separator = reader.remove("key.separator").unwrap_or_else(|| "\t".to_owned());
                let separator = reader
                    .remove("parse.key")
                    .filter(|parses| parses == "true")
                    .map(|_| separator);
                let client = Client { name: name.clone(), kind: ClientKind::Producer, config: config.clone() };
                (Control::AddProducer { name: name.clone(), config }, client, Some((topic, separator)))
            }
            ToolKind::ConsoleConsumer if !arguments.has("partition") => {
                let group = arguments
                    .value("group")
                    .map(str::to_owned)
                    .or_else(|| config.remove("group.id"))
                    .unwrap_or_else(|| name.clone());
                if arguments.has("from-beginning") {
                    config.insert("auto.offset.reset".to_owned(), "earliest".to_owned());
                }
                config.extend(
                    arguments
                        .value("isolation-level")
                        .map(|level| ("isolation.level".to_owned(), level.to_owned())),
                );
                let client = Client::group_member(&name, &group, &config);
                (Control::AddConsumer { name: name.clone(), topics: vec![topic], group, config }, client, None)
            }
            ToolKind::ConsoleShareConsumer => {
                let group = arguments
                    .value("group")
                    .map(str::to_owned)
                    .or_else(|| config.remove("group.id"));
                let group = group.unwrap_or_else(|| "console-share-consumer".to_owned());
                let chosen = [Acknowledgement::Release, Acknowledgement::Reject]
                    .into_iter()
                    .find(|of| arguments.has(of.name()));
                let acknowledgement = chosen.unwrap_or(Acknowledgement::Accept);
                let name = name.clone();
                let topics = vec![topic];
                let (client, _) = Client::share_member(&name, &group, acknowledgement, &config);
                (
                    Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms: 0, config },
                    client,
                    None,
                )
            }
            _ => return None,
        };
        self.experiment.simulated_client_config(&client).ok()?;
        self.consoles
            .clients
            .insert(terminal, ToolClient { name, input: tool_input });
        Some(vec![control])
    }
}
