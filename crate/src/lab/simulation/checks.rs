//! Decides whether a control applies to the run as it is now. A *control* is one of the reader's actions, such as
//! adding a consumer.
//!
//! The checks change nothing. They refuse what the cluster or a client could not do, and also enforce the limits that
//! keep a scenario small enough for a page. A failed [`Check`] has the message that the reader gets.

use super::added_clients::{ACKNOWLEDGEMENT_MODE, java_kind};
use super::scenario::{Scenario, Setting};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::java::Source;
use crate::kafka::controller::check_topic_name;
use crate::lab::console::{Check, Console};
use crate::protocol::config::{BROKER_KEYS, BrokerConfigs, ConfigError, check_broker_change, check_topic_configs};
use crate::simulator::experiment::{
    ADMIN, Acknowledgement, Control, JavaFault, NodeCommand, ServerNode, Target, TransactionControl,
};
use crate::simulator::script::{Client, ClientKind};

pub(super) const NODES_MAX: usize = 9;
/// The most clients, not counting those of Java programs that have ended.
const CLIENTS_MAX: usize = 32;
/// The most clients, including those of ended Java programs. An exported experiment can have as many.
const ALL_CLIENTS_MAX: usize = 500;
/// The most partitions of all user topics together.
const PARTITIONS_MAX: i64 = 200;
/// The highest rate of all streams together.
const RECORDS_PER_SECOND_MAX: u64 = 1_000;
/// The longest key, value or command line.
const TEXT_BYTES_MAX: usize = 10_000;
/// The largest size of one program's files together, which a link must hold.
const JAVA_BYTES_MAX: usize = 100_000;
const NAME_CHARS_MAX: usize = 64;
/// The most keys of one configuration, topics of one subscription, or files of one program.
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

fn ensure(holds: bool, message: impl FnOnce() -> Message) -> Check {
    if holds { Ok(()) } else { Err(message()) }
}

fn check_key_and_value(key: &str, value: &str) -> Check {
    ensure(key.len() <= TEXT_BYTES_MAX, || message!("control-key-limit", bytes = key.len(), max = TEXT_BYTES_MAX))?;
    ensure(value.len() <= TEXT_BYTES_MAX, || message!("control-value-limit", bytes = value.len(), max = TEXT_BYTES_MAX))
}

fn check_line(console: &Console, terminal: usize, line: &str) -> Check {
    let bytes = console.continued_command(terminal)?.len() + line.len();
    ensure(bytes <= TEXT_BYTES_MAX, || message!("control-line-limit", bytes, max = TEXT_BYTES_MAX))
}

fn is_valid_name(name: &str) -> bool {
    name.trim() == name && !name.contains(char::is_control) && (1..=NAME_CHARS_MAX).contains(&name.chars().count())
}

fn check_entries(config: &BTreeMap<String, String>) -> Check {
    ensure(config.len() <= ENTRIES_MAX, || message!("control-config-limit", max = ENTRIES_MAX))?;
    config
        .iter()
        .try_for_each(|(key, value)| check_key_and_value(key, value))
}

fn check_processing_time(ms: u32) -> Check {
    ensure(ms <= PROCESSING_MS_MAX, || message!("control-processing-limit", max = PROCESSING_MS_MAX))
}

/// Refuses to change the acknowledgement mode, because an added share consumer's program works in only one mode.
fn check_keeps_mode(key: &str) -> Check {
    ensure(key != ACKNOWLEDGEMENT_MODE, || message!("control-acknowledgement-mode", key))
}

fn check_client_key(key: &str) -> Check {
    ensure(key != "bootstrap.servers", || message!("control-fixed-key", key))
}

/// Refuses a node's setting that would create more partitions than a page can simulate.
pub(crate) fn check_partition_count(key: &str, value: &str) -> Check {
    let is_too_many = value.trim().parse().is_ok_and(|count: i64| count > PARTITIONS_MAX);
    ensure(!(PARTITION_COUNT_KEYS.contains(&key) && is_too_many), || {
        message!("control-setting-limit", key, max = PARTITIONS_MAX)
    })
}

pub(super) struct Checks<'a> {
    scenario: &'a Scenario,
}

impl<'a> Checks<'a> {
    pub(crate) fn of(scenario: &'a Scenario) -> Checks<'a> {
        Checks { scenario }
    }

    pub(crate) fn check_control(&self, control: &Control, console: &Console) -> Check {
        match control {
            Control::AddBroker => self.check_new_broker(),
            Control::StopScenario => Ok(()),
            Control::CreateTopic { name, partitions, replication_factor, config } => {
                self.check_new_topic(name, *partitions, *replication_factor)?;
                self.check_topic_config(config)
            }
            Control::AddPartitions { topic, total } => {
                let count = self.check_topic_exists(topic)?;
                ensure(*total > count, || message!("control-partition-total", topic, count))?;
                self.check_more_partitions((total - count).into())
            }
            Control::AddProducer { name, config } => {
                let producer = Client { name: name.clone(), kind: ClientKind::Producer, config: config.clone() };
                self.check_new_client(&producer)
            }
            Control::AddConsumer { name, topics, group, config } => {
                self.check_subscription(group, topics)?;
                self.check_new_client(&Client::group_member(name, group, config))
            }
            Control::AddShareConsumer { name, topics, group, acknowledgement, processing_ms, config } => {
                self.check_subscription(group, topics)?;
                check_processing_time(*processing_ms)?;
                check_entries(config)?;
                config.keys().try_for_each(|key| check_keeps_mode(key))?;
                let (consumer, _) = Client::share_member(name, group, *acknowledgement, config);
                self.check_new_client(&consumer)
            }
            Control::Acknowledge { client, acknowledgement } => self.check_acknowledgement(client, *acknowledgement),
            Control::Client { name, command } => {
                let client = self.scenario.client_named(name)?;
                ensure(self.scenario.programs.client_commands(client).contains(command), || {
                    message!("control-client-not-running", command = command.name(), name)
                })
            }
            Control::Send { client, topic, key, value, partition } => {
                self.check_can_send(self.scenario.client_named(client)?)?;
                self.check_used_topics(std::slice::from_ref(topic))?;
                check_key_and_value(key.as_deref().unwrap_or_default(), value.as_deref().unwrap_or_default())?;
                self.check_partition(topic, *partition)
            }
            Control::SendBytes { client, topic, partition, key, value, headers } => {
                self.check_can_send(self.scenario.client_named(client)?)?;
                self.check_used_topics(std::slice::from_ref(topic))?;
                let length = |bytes: &Option<Vec<u8>>| bytes.as_ref().map_or(0, Vec::len);
                let header_bytes: usize = headers.iter().map(|(name, value)| name.len() + length(value)).sum();
                let bytes = length(key) + length(value) + header_bytes;
                ensure(bytes <= TEXT_BYTES_MAX, || message!("control-value-limit", bytes, max = TEXT_BYTES_MAX))?;
                self.check_partition(topic, Some(*partition))
            }
            Control::Stream { client, topic, per_second, .. } => self.check_stream(client, topic, *per_second),
            Control::ProcessingTime { client, ms } => {
                let index = self.scenario.client_named(client)?;
                let handles_records = self.scenario.programs.processing_time(index).is_some();
                ensure(handles_records, || message!("control-no-processing", client))?;
                check_processing_time(*ms)
            }
            Control::Transaction { client, command } => {
                self.check_transaction(self.scenario.client_named(client)?, *command)
            }
            Control::Node { node, command } => self.scenario.cluster.check_node_command(*node, *command),
            // A node can lose a response only while it runs, which is also the condition for a pause.
            Control::LoseResponse { node } => self.scenario.cluster.check_node_command(*node, NodeCommand::Pause),
            Control::Configure { target, key, value } => {
                check_key_and_value(key, value)?;
                self.check_setting(target, key, value)
            }
            Control::RunJava { name, files } => self.check_java(name, files),
            Control::AddInstance { name, of } => {
                let (instance, _) = self.scenario.instance_of(of, name)?;
                self.check_new_java_client(&instance)
            }
            Control::Java { name, fault } => self.check_java_fault(name, *fault),
            Control::Console { terminal, line } | Control::ConsoleWithoutDelays { terminal, line } => {
                check_line(console, *terminal, line)
            }
            // A signal adds no text, so this checks only the terminal: it must exist.
            Control::Signal { terminal, .. } => check_line(console, *terminal, ""),
        }
    }

    // --- nodes ---

    pub(crate) fn check_new_broker(&self) -> Check {
        ensure(self.scenario.cluster.servers().len() < NODES_MAX, || message!("control-node-limit", max = NODES_MAX))?;
        let node = self.scenario.next_broker()?;
        ensure(self.scenario.cluster.world.find(&node.host()).is_none(), || {
            message!("control-name-taken", name = node.host())
        })?;
        self.check_node(&node)
    }

    fn check_node(&self, node: &ServerNode) -> Check {
        self.scenario
            .experiment()
            .simulated_server(node)
            .map_err(|error| error.why)?;
        Ok(())
    }

    // --- topics ---

    fn check_new_topic(&self, name: &str, partitions: i32, replication_factor: i16) -> Check {
        check_topic_name(name).map_err(Message::verbatim)?;
        ensure(!name.starts_with("__"), || message!("control-internal-topic"))?;
        ensure(self.scenario.partition_count(name).is_none(), || {
            Message::verbatim(format!("Topic '{name}' already exists."))
        })?;

        ensure(partitions > 0, || message!("control-no-partitions"))?;
        self.check_more_partitions(partitions.into())?;

        let brokers = self.scenario.experiment().brokers().count();
        let fits = usize::try_from(replication_factor).is_ok_and(|replicas| (1..=brokers).contains(&replicas));
        ensure(fits, || message!("control-replication-factor", brokers))
    }

    /// Checks that the topic exists, and returns its number of partitions.
    fn check_topic_exists(&self, name: &str) -> Check<i32> {
        self.scenario.partition_count(name).ok_or_else(|| {
            let topics = self.scenario.topics();
            message!("no-such-topic", name).suggesting(name, topics.iter().map(|topic| topic.name.as_str()))
        })
    }

    /// Checks the partition that a send names, if it names one.
    fn check_partition(&self, topic: &str, partition: Option<i32>) -> Check {
        // A topic that does not exist yet is taken to have one partition.
        let count = self.scenario.partition_count(topic).unwrap_or(1);
        ensure(partition.is_none_or(|partition| (0..count).contains(&partition)), || {
            message!("control-partition-range", topic, last = count - 1)
        })
    }

    /// Checks that `more` new partitions would not exceed the limit.
    pub(crate) fn check_more_partitions(&self, more: i64) -> Check {
        let existing: i64 = self
            .scenario
            .topics()
            .iter()
            .map(|topic| i64::from(topic.partitions))
            .sum();
        ensure(more == 0 || existing.saturating_add(more) <= PARTITIONS_MAX, || {
            message!("control-partition-limit", max = PARTITIONS_MAX, existing)
        })
    }

    /// A client may name topics that do not exist: a broker creates them, if its settings allow it.
    fn check_used_topics(&self, topics: &[String]) -> Check {
        for topic in topics {
            check_topic_name(topic).map_err(Message::verbatim)?;
        }

        let new_topics = topics
            .iter()
            .filter(|topic| self.scenario.partition_count(topic).is_none())
            .count() as i64;
        let brokers = self.scenario.experiment().brokers();
        let partition_defaults = brokers.filter_map(|node| node.config.get("num.partitions")?.parse().ok());
        let partitions_per_topic: i64 = partition_defaults.max().unwrap_or(1);
        self.check_more_partitions(new_topics * partitions_per_topic)
    }

    fn check_topic_config(&self, config: &BTreeMap<String, String>) -> Check {
        check_entries(config)?;
        self.with_broker_configs(|broker| check_topic_configs(config, broker))
    }

    /// Runs a check that depends on the brokers' settings, with the static settings of the first node.
    fn with_broker_configs(&self, check: impl FnOnce(BrokerConfigs<'_>) -> Result<(), ConfigError>) -> Check {
        let Some(server) = self.scenario.cluster.server_machines().next() else { return Ok(()) };
        check(BrokerConfigs { node: None, cluster: None, server: server.config() }).map_err(|error| error.to_message())
    }

    // --- clients ---

    fn check_subscription(&self, group: &str, topics: &[String]) -> Check {
        ensure(is_valid_name(group), || message!("control-group-name", max = NAME_CHARS_MAX))?;
        ensure((1..=ENTRIES_MAX).contains(&topics.len()), || {
            message!("control-subscription-limit", max = ENTRIES_MAX)
        })?;
        self.check_used_topics(topics)
    }

    /// A share consumer may switch between the explicit acknowledgements, but may not change its acknowledgement mode.
    fn check_acknowledgement(&self, client: &str, wanted: Acknowledgement) -> Check {
        self.scenario.client_named(client)?;
        let current = self.scenario.acknowledgement_of(client);
        let is_explicit = |acknowledgement| acknowledgement != Acknowledgement::Implicit;
        let stays_explicit = current.is_some_and(is_explicit) && is_explicit(wanted);
        ensure(stays_explicit, || message!("control-acknowledgement", client))
    }

    pub(crate) fn check_room_for_client(&self) -> Check {
        let all_clients = self.scenario.cluster.clients().len();
        let counted_clients = all_clients.saturating_sub(self.clients_of_ended_java_programs());
        ensure(counted_clients < CLIENTS_MAX, || message!("control-client-limit", max = CLIENTS_MAX))?;
        ensure(all_clients < ALL_CLIENTS_MAX, || message!("control-client-limit", max = ALL_CLIENTS_MAX))
    }

    fn clients_of_ended_java_programs(&self) -> usize {
        let programs = &self.scenario.programs;
        let mut count = 0;
        // A program has no index of its own. It is identified by the index of its first client.
        for first_client in 0..self.scenario.cluster.clients().len() {
            let is_java = programs.is_started_by_program(first_client);
            if is_java && programs.lifecycle(first_client).ending.is_some() {
                count += programs.clients_of(first_client).count();
            }
        }
        count
    }

    fn check_new_client(&self, client: &Client) -> Check {
        let name = &client.name;
        ensure(is_valid_name(name), || message!("control-client-name", max = NAME_CHARS_MAX))?;
        self.check_room_for_client()?;

        // The simulator names its own processes `broker-1`, `controller-1` and `terminal-1`, and the views name a node
        // by its bare id. A client must not take any such name.
        let prefixes = ["broker-", "controller-", "terminal-"];
        let unprefixed = prefixes
            .iter()
            .find_map(|prefix| name.strip_prefix(prefix))
            .unwrap_or(name);
        let is_reserved = name == ADMIN || unprefixed.parse::<u32>().is_ok();
        ensure(!is_reserved, || message!("control-name-reserved", name))?;
        ensure(self.scenario.cluster.world.find(name).is_none(), || message!("file-duplicate-client", name))?;

        check_entries(&client.config)?;
        client.config.keys().try_for_each(|key| check_client_key(key))?;
        self.scenario
            .experiment()
            .simulated_client_config(client)
            .map_err(|error| error.why)?;
        Ok(())
    }

    /// Checks a client that a Java program will create. Its settings are not known yet, so a placeholder is checked.
    fn check_new_java_client(&self, client: &Client) -> Check {
        self.check_new_client(&client.placeholder())
    }

    fn check_java(&self, name: &str, files: &[Source]) -> Check {
        ensure(!self.scenario.serves_real_clients, || message!("control-hosted-java"))?;

        let size = |file: &Source| {
            let text_bytes: usize = file.texts().map(String::len).sum();
            // Each supplied declaration and each argument counts as one more byte, so that empty ones are limited too.
            let item_count = file.supplied.len() + file.arguments.len();
            file.name.len() + text_bytes + item_count
        };
        let bytes: usize = files.iter().map(size).sum();
        ensure((1..=ENTRIES_MAX).contains(&files.len()) && bytes <= JAVA_BYTES_MAX, || {
            message!("control-java-limit", files = ENTRIES_MAX, max = JAVA_BYTES_MAX)
        })?;

        let experiment = self.scenario.experiment();
        // The files either replace those of an existing program, or are a new program with a new client.
        match experiment.java_program(name).zip(experiment.client(name)) {
            Some((program, client)) => java_kind(files, &client.config, &program.fixed).map(drop),
            None => self.check_new_java_client(&Client::for_java(name, files)?),
        }
    }

    fn check_java_fault(&self, name: &str, fault: JavaFault) -> Check {
        let client = self.scenario.client_named(name)?;
        ensure(self.scenario.experiment().java_program(name).is_some(), || message!("control-not-java", name))?;

        // These faults are flags of the program that stay set, so they also apply to its next start.
        let outlasts_restart = matches!(fault, JavaFault::Jitter | JavaFault::AutoCommit | JavaFault::FindRaces);
        let applies = outlasts_restart || self.scenario.programs.lifecycle(client).is_running;
        ensure(applies, || message!("control-restart-first", name))
    }

    /// Checks that the client is an open producer, and returns its name.
    fn check_open_producer(&self, client: usize) -> Check<&str> {
        let Client { name, kind, .. } = self
            .scenario
            .experiment()
            .clients
            .get(client)
            .ok_or_else(|| message!("control-unknown-client"))?;
        ensure(*kind == ClientKind::Producer, || message!("control-not-producer", name))?;
        self.scenario.check_not_java(name)?;
        ensure(self.scenario.programs.is_open(client), || message!("control-restart-first", name))?;
        Ok(name)
    }

    pub(crate) fn check_can_send(&self, client: usize) -> Check {
        let name = self.check_open_producer(client)?;
        let programs = &self.scenario.programs;
        let needs_begin = programs.is_transactional(client) && !programs.is_in_transaction(client);
        ensure(!needs_begin, || message!("control-begin-first", name))
    }

    /// Checks a *stream*, which is a series of sends at a fixed rate. It replaces the client's current stream.
    fn check_stream(&self, name: &str, topic: &String, per_second: u32) -> Check {
        let client = self.scenario.client_named(name)?;
        // A rate of 0 stops the client's stream.
        if per_second == 0 {
            return ensure(self.scenario.programs.stream_of(client).is_some(), || message!("control-no-stream", name));
        }

        self.check_open_producer(client)?;
        self.check_used_topics(std::slice::from_ref(topic))?;

        let mut total = u64::from(per_second);
        for other in (0..self.scenario.cluster.clients().len()).filter(|other| *other != client) {
            if let Some((stream, ..)) = self.scenario.programs.stream_of(other) {
                total += u64::from(stream.per_second);
            }
        }
        ensure(total <= RECORDS_PER_SECOND_MAX, || message!("control-stream-limit", max = RECORDS_PER_SECOND_MAX))
    }

    pub(crate) fn check_transaction(&self, client: usize, command: TransactionControl) -> Check {
        let name = self.check_open_producer(client)?;
        ensure(self.scenario.programs.is_transactional(client), || message!("control-not-transactional", name))?;
        // A program that is still running begins and ends its transactions itself.
        ensure(!self.scenario.programs.has_pending_calls(client), || message!("control-scripted-transactions", name))?;

        let is_open = self.scenario.programs.is_in_transaction(client);
        match command {
            TransactionControl::Begin if is_open => Err(message!("control-open-transaction", name)),
            TransactionControl::Commit | TransactionControl::Abort if !is_open => {
                Err(message!("control-no-transaction", name))
            }
            _ => Ok(()),
        }
    }

    // --- settings ---

    fn check_setting(&self, target: &Target, key: &str, value: &str) -> Check {
        match target {
            Target::Client { name } => self.check_client_setting(name, key, value),
            Target::Topic { name } => {
                self.check_topic_exists(name)?;
                self.check_topic_config(&BTreeMap::from([(key.to_owned(), value.to_owned())]))
            }
            Target::Brokers | Target::Node { .. } => self.check_node_setting(target, key, value),
        }
    }

    fn check_client_setting(&self, name: &str, key: &str, value: &str) -> Check {
        self.scenario.client_named(name)?;
        check_client_key(key)?;
        if self.scenario.acknowledgement_of(name).is_some() {
            check_keeps_mode(key)?;
        }

        let setting = Setting { client: name.to_owned(), key: key.to_owned(), value: value.to_owned() };
        self.scenario.config_with(&setting).map_err(|error| error.why)?;
        Ok(())
    }

    fn check_node_setting(&self, target: &Target, key: &str, value: &str) -> Check {
        ensure(!FIXED_NODE_KEYS.contains(&key), || message!("control-fixed-key", key))?;
        check_partition_count(key, value)?;
        if let Target::Node { id } = target {
            ensure(self.scenario.cluster.servers().contains_key(id), || message!("no-such-node", id))?;
        }
        if BROKER_KEYS.find(key).is_none() {
            let unknown = message!("control-no-broker-key", key);
            return Err(match BROKER_KEYS.nearest(key) {
                Some(nearest) => message!("did-you-mean", message = unknown, nearest),
                None => unknown,
            });
        }

        let change = BTreeMap::from([(key.to_owned(), value.to_owned())]);
        let is_dynamic = self.scenario.dynamic_resource(target, key).is_some();
        if is_dynamic {
            let is_per_broker = *target != Target::Brokers;
            return self.with_broker_configs(|current| check_broker_change(&change, is_per_broker, current));
        }

        // A static setting takes effect at the next start, so each node must be able to start with it.
        for node in &self.scenario.experiment().cluster.nodes {
            if target.includes_node(node.id) {
                let mut node = node.clone();
                node.config.extend(change.clone());
                self.check_node(&node)?;
            }
        }
        Ok(())
    }
}
