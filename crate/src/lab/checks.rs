//! Whether a control applies to the run as it is now, and the limits that keep a scenario small enough for a page.

use super::controls::ACKNOWLEDGEMENT_MODE;
use super::{Lab, Setting};
use crate::config::{BROKER_KEYS, BrokerConfigs, ConfigError, check_broker_change, check_topic_configs};
use crate::controller::check_topic_name;
use crate::experiment::Acknowledgement;
use crate::experiment::{
    ADMIN, Client, ClientKind, Control, ControlError, Member, NodeCommand, ServerNode, Target, TransactionControl,
};
use crate::metadata::MetadataImage;
use crate::ordered::BTreeMap;
use crate::script::syntax::did_you_mean;

const NODES_MAX: usize = 9;
const CLIENTS_MAX: usize = 32;
/// Of all user topics together.
const PARTITIONS_MAX: i64 = 200;
/// Of all streams together.
const RECORDS_PER_SECOND_MAX: u64 = 1_000;
/// Of a key, a value or a command line.
const TEXT_BYTES_MAX: usize = 10_000;
const NAME_CHARS_MAX: usize = 64;
/// Of the keys of one configuration, and of the topics of one subscription.
const ENTRIES_MAX: usize = 50;
const PROCESSING_MS_MAX: u32 = 3_600_000;

/// Keys that name a node or its files. The simulator sets them.
pub(crate) const FIXED_NODE_KEYS: [&str; 11] = [
    "advertised.listeners",
    "broker.id",
    "controller.listener.names",
    "controller.quorum.bootstrap.servers",
    "controller.quorum.voters",
    "listeners",
    "log.dir",
    "log.dirs",
    "metadata.log.dir",
    "node.id",
    "process.roles",
];

/// Keys with which a broker creates partitions by itself.
const PARTITION_COUNT_KEYS: [&str; 4] = [
    "num.partitions",
    "share.coordinator.state.topic.num.partitions",
    "offsets.topic.num.partitions",
    "transaction.state.log.num.partitions",
];

pub(crate) type Check<T = ()> = Result<T, String>;

fn ensure(holds: bool, message: impl FnOnce() -> String) -> Check {
    if holds { Ok(()) } else { Err(message()) }
}

pub(crate) fn check_text(what: &str, text: &str) -> Check {
    ensure(text.len() <= TEXT_BYTES_MAX, || {
        format!("the {what} has {} bytes: the limit is {TEXT_BYTES_MAX}", text.len())
    })
}

fn check_name(what: &str, name: &str) -> Check {
    let is_printable = name.trim() == name && !name.contains(char::is_control);
    ensure(is_printable && (1..=NAME_CHARS_MAX).contains(&name.chars().count()), || {
        format!("a {what} name needs 1 to {NAME_CHARS_MAX} characters, without line breaks or surrounding spaces")
    })
}

fn check_entries(config: &BTreeMap<String, String>) -> Check {
    ensure(config.len() <= ENTRIES_MAX, || format!("a configuration is limited to {ENTRIES_MAX} keys"))?;
    config.iter().try_for_each(|(key, value)| check_text("key", key).and(check_text("value", value)))
}

fn check_processing_time(ms: u32) -> Check {
    ensure(ms <= PROCESSING_MS_MAX, || format!("the processing time is limited to {PROCESSING_MS_MAX} ms"))
}

/// The program of an added share consumer works in only one mode.
fn check_keeps_mode(key: &str) -> Check {
    ensure(key != ACKNOWLEDGEMENT_MODE, || {
        format!("{key} follows from the acknowledgement that you choose when you add a share consumer")
    })
}

fn check_client_key(key: &str) -> Check {
    ensure(key != "bootstrap.servers", || "the simulator sets bootstrap.servers".to_owned())
}

/// Refuses a node's setting that would create more partitions than a page can simulate.
pub(crate) fn check_partition_count(key: &str, value: &str) -> Check {
    let is_too_many = value.trim().parse().is_ok_and(|count: i64| count > PARTITIONS_MAX);
    ensure(!(PARTITION_COUNT_KEYS.contains(&key) && is_too_many), || {
        format!("{key} is limited to {PARTITIONS_MAX} here")
    })
}

/// A user topic that exists or is being created.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TopicSummary {
    pub name: String,
    pub partitions: i32,
    pub replication_factor: i16,
}

impl Lab {
    /// Whether the control applies now. The cluster may still refuse it later.
    pub fn check_control(&self, control: &Control) -> Result<(), ControlError> {
        Ok(self.check_applies(control)?)
    }

    fn check_applies(&self, control: &Control) -> Check {
        match control {
            Control::AddBroker => {
                ensure(self.servers.len() < NODES_MAX, || format!("a cluster is limited to {NODES_MAX} nodes here"))?;
                let node = self.next_broker()?;
                ensure(self.world.find(&node.host()).is_none(), || format!("the name `{}` is taken", node.host()))?;
                self.check_node(&node)
            }
            Control::CreateTopic { name, partitions, replication_factor, config } => {
                check_topic_name(name)?;
                ensure(!name.starts_with("__"), || "names that start with __ are for internal topics".to_owned())?;
                ensure(self.partition_count(name).is_none(), || format!("Topic '{name}' already exists."))?;
                ensure(*partitions > 0, || "a topic needs at least one partition".to_owned())?;
                self.check_more_partitions((*partitions).into())?;
                let brokers = self.experiment().brokers().count();
                ensure(usize::try_from(*replication_factor).is_ok_and(|n| (1..=brokers).contains(&n)), || {
                    format!("the replication factor must be from 1 to the number of brokers, which is {brokers}")
                })?;
                self.check_topic_config(config)
            }
            Control::AddPartitions { topic, total } => {
                let count = self.existing_topic(topic)?;
                ensure(*total > count, || format!("`{topic}` has {count} partitions: the new total must be higher"))?;
                self.check_more_partitions((total - count).into())
            }
            Control::AddProducer { name, config } => self.check_new_client(&Client {
                name: name.clone(),
                kind: ClientKind::Producer,
                config: config.clone(),
            }),
            Control::AddConsumer { name, topics, group, config } => {
                self.check_subscription(group, topics)?;
                self.check_new_client(&Client::group_member(name, group, config))
            }
            Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms, config } => {
                self.check_subscription(group, topics)?;
                check_processing_time(*processing_ms).and(check_entries(config))?;
                config.keys().try_for_each(|key| check_keeps_mode(key))?;
                self.check_new_client(&Client::share_member(name, group, *acknowledgement, config).0)
            }
            Control::Acknowledge { client, acknowledgement } => {
                self.client_named(client)?;
                let both = [self.acknowledgement_of(client).unwrap_or(Acknowledgement::Implicit), *acknowledgement];
                ensure(!both.contains(&Acknowledgement::Implicit), || {
                    format!("`{client}` cannot change to that acknowledgement: add another share consumer")
                })
            }
            Control::Client { name, command } => {
                let client = self.client_named(name)?;
                ensure(self.programs.client_commands(client).contains(command), || {
                    format!("cannot {} `{name}`: it is not running", command.name())
                })
            }
            Control::Send { client, topic, key, value, partition } => {
                self.check_can_send(self.client_named(client)?)?;
                self.check_used_topics(std::slice::from_ref(topic))?;
                check_text("key", key.as_deref().unwrap_or_default())?;
                check_text("value", value.as_deref().unwrap_or_default())?;
                let count = self.partition_count(topic).unwrap_or(1);
                ensure(partition.is_none_or(|partition| (0..count).contains(&partition)), || {
                    format!("the partitions of `{topic}` are 0 to {}", count - 1)
                })
            }
            Control::Stream { client, topic, per_second, .. } => self.check_stream(client, topic, *per_second),
            Control::ProcessingTime { client, ms } => {
                let handles = self.programs.processing_time(self.client_named(client)?).is_some();
                ensure(handles, || format!("`{client}` processes no records"))?;
                check_processing_time(*ms)
            }
            Control::Transaction { client, command } => self.check_transaction(self.client_named(client)?, *command),
            Control::Node { node, command } => self.check_node_command(*node, *command),
            Control::Configure { target, key, value } => {
                check_text("key", key).and(check_text("value", value))?;
                self.check_setting(target, key, value)
            }
            Control::Console { terminal, line } => self.check_console(*terminal, line),
            Control::Signal { terminal, .. } => self.check_console(*terminal, ""),
        }
    }

    // --- nodes ---

    pub(crate) fn node(&self, id: i32) -> Check<&ServerNode> {
        let node = self.experiment().cluster.nodes.iter().find(|node| node.id == id);
        node.ok_or_else(|| format!("there is no node {id}"))
    }

    fn check_node(&self, node: &ServerNode) -> Check {
        Member::server(self.experiment(), node).map(|_| ()).map_err(|error| error.why)
    }

    pub(crate) fn check_node_command(&self, node: i32, command: NodeCommand) -> Check {
        let process = *self.servers.get(&node).ok_or_else(|| format!("there is no node {node}"))?;
        let obstacle =
            command.obstacle(self.world.state(process), self.world.is_shutting_down(process), self.is_isolated(node));
        obstacle.map_or(Ok(()), |obstacle| Err(format!("node {node} {obstacle}")))
    }

    // --- topics ---

    /// The newest metadata that any node has.
    pub(crate) fn metadata(&self) -> Option<&MetadataImage> {
        let servers = self.servers.values().filter_map(|process| self.world.machine(*process)?.as_server());
        servers.filter_map(|server| server.metadata()).max_by_key(|image| image.end_offset)
    }

    /// The user topics by name, then those that are being created.
    pub(crate) fn topics(&self) -> Vec<TopicSummary> {
        let existing = self.metadata().into_iter().flat_map(MetadataImage::topics_by_name).map(|topic| TopicSummary {
            name: topic.name.clone(),
            partitions: topic.partitions.len() as i32,
            replication_factor: topic.partitions.values().next().map_or(0, |first| first.replicas.len() as i16),
        });
        let mut topics: Vec<TopicSummary> = existing.filter(|topic| !topic.name.starts_with("__")).collect();
        for new in self.programs.pending_topics() {
            if topics.iter().all(|topic| topic.name != new.name) {
                let (partitions, replication_factor) = (new.partitions, new.replication_factor);
                topics.push(TopicSummary { name: new.name.clone(), partitions, replication_factor });
            }
        }
        topics
    }

    pub(crate) fn partition_count(&self, name: &str) -> Option<i32> {
        self.topics().iter().find(|topic| topic.name == name).map(|topic| topic.partitions)
    }

    /// Its number of partitions.
    fn existing_topic(&self, name: &str) -> Check<i32> {
        self.partition_count(name).ok_or_else(|| {
            let topics = self.topics();
            format!("there is no topic `{name}`{}", did_you_mean(name, topics.iter().map(|topic| topic.name.as_str())))
        })
    }

    pub(crate) fn check_more_partitions(&self, more: i64) -> Check {
        let existing: i64 = self.topics().iter().map(|topic| i64::from(topic.partitions)).sum();
        ensure(more == 0 || existing.saturating_add(more) <= PARTITIONS_MAX, || {
            format!("a cluster is limited to {PARTITIONS_MAX} partitions here, and has {existing}")
        })
    }

    /// A client may name topics that do not exist: a broker creates them, if its settings allow it.
    fn check_used_topics(&self, topics: &[String]) -> Check {
        topics.iter().try_for_each(|topic| check_topic_name(topic))?;
        let new = topics.iter().filter(|topic| self.partition_count(topic).is_none()).count() as i64;
        let defaults = self.experiment().brokers().filter_map(|node| node.config.get("num.partitions")?.parse().ok());
        self.check_more_partitions(new * defaults.max().unwrap_or(1_i64))
    }

    fn check_topic_config(&self, config: &BTreeMap<String, String>) -> Check {
        check_entries(config)?;
        self.with_broker_configs(|broker| check_topic_configs(config, broker))
    }

    fn with_broker_configs(&self, check: impl FnOnce(BrokerConfigs<'_>) -> Result<(), ConfigError>) -> Check {
        let server = self.servers.values().find_map(|process| self.world.machine(*process)?.as_server());
        let Some(server) = server else { return Ok(()) };
        check(BrokerConfigs { node: None, cluster: None, server: server.config() }).map_err(|error| error.to_string())
    }

    // --- clients ---

    /// The index of one of the reader's or the file's clients.
    pub(crate) fn client_named(&self, name: &str) -> Check<usize> {
        let names = || self.experiment().clients.iter().map(|client| client.name.as_str());
        let index = names().position(|known| known == name && known != ADMIN);
        index.ok_or_else(|| {
            format!("there is no client `{name}`{}", did_you_mean(name, names().filter(|known| *known != ADMIN)))
        })
    }

    fn check_subscription(&self, group: &str, topics: &[String]) -> Check {
        check_name("group", group)?;
        ensure((1..=ENTRIES_MAX).contains(&topics.len()), || {
            format!("a consumer subscribes to 1 to {ENTRIES_MAX} topics")
        })?;
        self.check_used_topics(topics)
    }

    fn check_new_client(&self, client: &Client) -> Check {
        let name = &client.name;
        check_name("client", name)?;
        ensure(self.clients.len() < CLIENTS_MAX, || format!("a scenario is limited to {CLIENTS_MAX} clients"))?;
        // Nodes and terminals have these names, as hosts or as lanes.
        let number = ["broker-", "controller-", "terminal-"].iter().find_map(|prefix| name.strip_prefix(prefix));
        let is_reserved = name == ADMIN || number.unwrap_or(name).parse::<u32>().is_ok();
        ensure(!is_reserved, || format!("the name `{name}` is reserved: choose another"))?;
        ensure(self.world.find(name).is_none(), || format!("there is already a client `{name}`"))?;
        check_entries(&client.config)?;
        client.config.keys().try_for_each(|key| check_client_key(key))?;
        Member::client(self.experiment(), client).map(|_| ()).map_err(|error| error.why)
    }

    /// The name of a producer that is open.
    fn open_producer(&self, client: usize) -> Check<&str> {
        let Client { name, kind, .. } = self.experiment().clients.get(client).ok_or_else(String::new)?;
        ensure(*kind == ClientKind::Producer, || format!("`{name}` is not a producer"))?;
        ensure(self.programs.is_open(client), || format!("`{name}` is not running: restart it first"))?;
        Ok(name)
    }

    pub(crate) fn check_can_send(&self, client: usize) -> Check {
        let name = self.open_producer(client)?;
        ensure(!self.programs.is_transactional(client) || self.programs.is_in_transaction(client), || {
            format!("`{name}` is transactional: begin a transaction first")
        })
    }

    fn check_stream(&self, name: &str, topic: &String, per_second: u32) -> Check {
        let client = self.client_named(name)?;
        if per_second == 0 {
            return ensure(self.programs.stream_of(client).is_some(), || format!("`{name}` has no stream to stop"));
        }
        self.open_producer(client)?;
        self.check_used_topics(std::slice::from_ref(topic))?;
        let others = (0..self.clients.len()).filter(|other| *other != client);
        let others: u64 = others.filter_map(|other| Some(u64::from(self.programs.stream_of(other)?.per_second))).sum();
        ensure(others + u64::from(per_second) <= RECORDS_PER_SECOND_MAX, || {
            format!("all streams together are limited to {RECORDS_PER_SECOND_MAX} records per second")
        })
    }

    pub(crate) fn check_transaction(&self, client: usize, command: TransactionControl) -> Check {
        let name = self.open_producer(client)?;
        ensure(self.programs.is_transactional(client), || format!("`{name}` has no transactional.id"))?;
        ensure(!self.programs.is_scripted(client), || {
            format!("the program of `{name}` controls its transactions: wait until it ends, or add a producer")
        })?;
        match (command, self.programs.is_in_transaction(client)) {
            (TransactionControl::Begin, true) => Err(format!("`{name}` already has an open transaction")),
            (TransactionControl::Commit | TransactionControl::Abort, false) => {
                Err(format!("`{name}` has no open transaction"))
            }
            _ => Ok(()),
        }
    }

    // --- settings ---

    fn check_setting(&self, target: &Target, key: &str, value: &str) -> Check {
        let change = BTreeMap::from([(key.to_owned(), value.to_owned())]);
        match target {
            Target::Client { name } => {
                self.client_named(name)?;
                check_client_key(key)?;
                self.acknowledgement_of(name).map_or(Ok(()), |_| check_keeps_mode(key))?;
                let setting = Setting { client: name.clone(), key: key.to_owned(), value: value.to_owned() };
                self.check(&setting).map_err(|error| error.why)
            }
            Target::Topic { name } => self.existing_topic(name).and_then(|_| self.check_topic_config(&change)),
            Target::Brokers | Target::Node { .. } => {
                ensure(!FIXED_NODE_KEYS.contains(&key), || format!("the simulator sets {key}"))?;
                check_partition_count(key, value)?;
                if let Target::Node { id } = target {
                    self.node(*id)?;
                }
                if BROKER_KEYS.find(key).is_none() {
                    return Err(format!(
                        "there is no broker key `{key}`{}",
                        BROKER_KEYS.nearest(key).map_or_else(String::new, |near| format!(" (did you mean `{near}`?)"))
                    ));
                }
                if self.dynamic_resource(target, key).is_some() {
                    let is_per_broker = *target != Target::Brokers;
                    return self.with_broker_configs(|current| check_broker_change(&change, is_per_broker, current));
                }
                let mut nodes = self.experiment().cluster.nodes.iter().filter(|node| target.includes_node(node.id));
                nodes.try_for_each(|node| {
                    let mut node = node.clone();
                    node.config.extend(change.clone());
                    self.check_node(&node)
                })
            }
        }
    }
}
