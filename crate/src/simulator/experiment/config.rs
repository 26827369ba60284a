//! Builds the Kafka configuration of each node and client of an experiment, and defines the errors of invalid ones.
//!
//! A [`DeclaredClient`] is a client as the experiment file describes it. [`ClientConfig::read`] parses its settings,
//! and [`ClientConfig::make`] creates a [`Client`] from them, which is the state machine that runs.

use std::fmt;

use super::{Experiment, Role, ServerNode};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::config::KnownKey;
use crate::kafka::client::{
    AdminConfig, Client, ConfigError, ConsumerConfig, ConsumerPlugins, ProducerConfig, ProducerPlugins,
    ShareConsumerConfig,
};
use crate::kafka::server::Server;
use crate::protocol::config::{self, GROUP_KEYS, ServerConfig};
use crate::protocol::disk::MemoryDisk;
use crate::protocol::node::{Address, Duration};
use crate::simulator::script::program::Program;
use crate::simulator::script::{Client as DeclaredClient, ClientKind};

/// All simulated brokers use the same port, because each node has its own host.
pub(crate) const BROKER_PORT: u16 = 9092;
const CONTROLLER_PORT: u16 = 9093;

pub(crate) const INITIAL_REBALANCE_DELAY_KEY: &str = "group.initial.rebalance.delay.ms";
/// Kafka's default for [`INITIAL_REBALANCE_DELAY_KEY`]. An experiment uses a delay of 0, unless its file sets the key.
pub(crate) const KAFKA_INITIAL_REBALANCE_DELAY: Duration = Duration::from_ms(3000);

/// The settings of internal topics, each with its upper limit. In an experiment, such a setting defaults to the number
/// of brokers, up to that limit.
pub(crate) const INTERNAL_TOPIC_KEYS: [(&str, usize); 5] = [
    ("offsets.topic.replication.factor", 3),
    ("transaction.state.log.replication.factor", 3),
    ("transaction.state.log.min.isr", 2),
    ("share.coordinator.state.topic.replication.factor", 3),
    ("share.coordinator.state.topic.min.isr", 2),
];

/// A client's settings, and the plugins that its program defines.
#[derive(Debug, Clone)]
pub(crate) enum ClientConfig {
    Producer(ProducerConfig, ProducerPlugins),
    Consumer(ConsumerConfig, ConsumerPlugins),
    Admin(AdminConfig),
    Raw(AdminConfig),
    ShareConsumer(ShareConsumerConfig),
}

/// A configuration that Kafka would reject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BadConfig {
    /// The client's name, or `node 1`.
    pub of: Message,
    pub why: Message,
}

impl BadConfig {
    /// Creates an error about the thing that is named `of`. The name is not translated.
    pub(crate) fn new(of: &str, why: Message) -> BadConfig {
        BadConfig { of: of.to_message(), why }
    }

    pub(super) fn of_node(node: &ServerNode, why: Message) -> BadConfig {
        BadConfig { of: message!("file-node", id = node.id), why }
    }

    pub(super) fn of_client(client: &DeclaredClient, error: &ConfigError) -> BadConfig {
        let why = match misplaced_group_key(client) {
            Some((_, advice)) => advice,
            None => error.to_message(),
        };
        BadConfig::new(&client.name, why)
    }
}

impl Argument for BadConfig {
    fn to_message(&self) -> Message {
        self.of.with_detail(&self.why)
    }
}

impl fmt::Display for BadConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for BadConfig {}

impl ServerNode {
    /// The node's name, which is also its host name in the simulated network.
    pub fn host(&self) -> String {
        let role = if self.roles.contains(&Role::Broker) { "broker" } else { "controller" };
        format!("{role}-{}", self.id)
    }

    /// The node's `server.properties`. `address` gives the host and port of any node in a role.
    pub fn properties(
        &self,
        experiment: &Experiment,
        address: impl Fn(&ServerNode, Role) -> Address,
    ) -> BTreeMap<String, String> {
        let host_and_port = |node: &ServerNode, role| {
            let Address { host, port } = address(node, role);
            format!("{host}:{port}")
        };

        let mut properties = ServerConfig::standalone_properties(self.id, &address(self, Role::Broker));

        let mut roles = Vec::new();
        let mut listeners = Vec::new();
        for role in &self.roles {
            let (name, listener) = match role {
                Role::Broker => ("broker", "PLAINTEXT"),
                Role::Controller => ("controller", "CONTROLLER"),
            };
            roles.push(name);
            listeners.push(format!("{listener}://{}", host_and_port(self, *role)));
        }

        let mut voters = Vec::new();
        for node in &experiment.cluster.nodes {
            if node.roles.contains(&Role::Controller) {
                voters.push(format!("{}@{}", node.id, host_and_port(node, Role::Controller)));
            }
        }

        for (key, value) in [
            ("process.roles", roles.join(",")),
            ("listeners", listeners.join(",")),
            ("controller.quorum.voters", voters.join(",")),
            // Experiments are recorded on Apache Kafka with this setting too.
            (INITIAL_REBALANCE_DELAY_KEY, "0".to_string()),
        ] {
            properties.insert(key.to_string(), value);
        }

        for (key, limit) in INTERNAL_TOPIC_KEYS {
            properties.insert(key.to_string(), experiment.brokers().count().clamp(1, limit).to_string());
        }

        properties.extend(self.config.clone());

        properties
    }
}

pub(crate) fn simulated_address(node: &ServerNode, role: Role) -> Address {
    let port = if role == Role::Broker { BROKER_PORT } else { CONTROLLER_PORT };
    Address { host: node.host(), port }
}

impl Experiment {
    /// The nodes that have the broker role.
    pub(crate) fn brokers(&self) -> impl Iterator<Item = &ServerNode> {
        self.cluster
            .nodes
            .iter()
            .filter(|node| node.roles.contains(&Role::Broker))
    }

    /// Whether a new classic group gets its partitions sooner than on a Kafka with default settings.
    pub(crate) fn shortens_first_rebalance(&self) -> bool {
        // A broker that does not set the delay has none.
        self.brokers()
            .filter_map(|node| node.config.get(INITIAL_REBALANCE_DELAY_KEY)?.parse().ok())
            .all(|ms: u64| ms < KAFKA_INITIAL_REBALANCE_DELAY.as_ms())
    }

    /// `bootstrap.servers` in the simulated network.
    pub(crate) fn simulated_bootstrap(&self) -> String {
        let brokers: Vec<String> = self
            .brokers()
            .map(|node| format!("{}:{BROKER_PORT}", node.host()))
            .collect();
        brokers.join(",")
    }

    /// The clients as they are configured before the run starts.
    pub(crate) fn initial_clients(&self) -> impl Iterator<Item = DeclaredClient> {
        self.clients
            .iter()
            .map(|client| if self.is_created_by_program(&client.name) { client.placeholder() } else { client.clone() })
    }

    /// Validates the configuration of every node and client.
    pub(crate) fn validate_configs(&self) -> Result<(), BadConfig> {
        for node in &self.cluster.nodes {
            self.simulated_server(node)?;
        }
        for client in self.initial_clients() {
            self.simulated_client_config(&client)?;
        }
        Ok(())
    }

    pub(super) fn simulated_server_config(&self, node: &ServerNode) -> Result<ServerConfig, config::ConfigError> {
        let mut config = ServerConfig::from_properties(&node.properties(self, simulated_address))?;
        config.features = self.cluster.features.clone();
        for rule in &self.cluster.rules_off {
            config.rules = config.rules.without(*rule);
        }
        Ok(config)
    }

    /// Creates the node's server, with an empty disk.
    pub(crate) fn simulated_server(&self, node: &ServerNode) -> Result<Server<MemoryDisk>, BadConfig> {
        let config = self
            .simulated_server_config(node)
            .map_err(|error| BadConfig::of_node(node, error.to_message()))?;
        Ok(Server::new(config, MemoryDisk::new(), 0))
    }

    pub(crate) fn simulated_client_config(&self, client: &DeclaredClient) -> Result<ClientConfig, BadConfig> {
        ClientConfig::read(self, client, &self.simulated_bootstrap())
            .map_err(|error| BadConfig::of_client(client, &error))
    }
}

impl ClientKind {
    pub(crate) fn config_error(self, keys: &BTreeMap<String, String>) -> Option<ConfigError> {
        match self {
            ClientKind::Producer => ProducerConfig::parse(keys).err(),
            ClientKind::Consumer => ConsumerConfig::parse(keys).err(),
            ClientKind::ShareConsumer => ShareConsumerConfig::parse(keys).err(),
            ClientKind::Admin | ClientKind::Raw => AdminConfig::parse(keys).err(),
        }
    }

    pub(crate) fn known_keys(self) -> Vec<KnownKey> {
        match self {
            ClientKind::Producer => ProducerConfig::known_keys(),
            ClientKind::Consumer => ConsumerConfig::known_keys(),
            ClientKind::ShareConsumer => ShareConsumerConfig::known_keys(),
            ClientKind::Admin | ClientKind::Raw => AdminConfig::known_keys(),
        }
    }
}

impl DeclaredClient {
    /// A raw client without settings. It stands for a client that a Java program creates later, with its own settings.
    pub(crate) fn placeholder(&self) -> DeclaredClient {
        DeclaredClient { name: self.name.clone(), kind: ClientKind::Raw, config: BTreeMap::new() }
    }
}

/// Finds a key in a share consumer's `config` that belongs to its group, such as `auto.offset.reset`. Returns the key,
/// and a message with the statement that sets it on the group.
pub(super) fn misplaced_group_key(client: &DeclaredClient) -> Option<(&str, Message)> {
    if client.kind != ClientKind::ShareConsumer {
        return None;
    }

    client.config.iter().find_map(|(key, value)| {
        // The file may have the key with or without its prefix: `share.auto.offset.reset` or `auto.offset.reset`.
        let with_prefix = format!("share.{}", key.trim_start_matches("share."));
        let group_key = GROUP_KEYS.find(&with_prefix)?.name;
        let group = client.config.get("group.id").map_or("GROUP", String::as_str);
        let statement = format!("alter_config(group {group}, {group_key}={value})");
        Some((key.as_str(), message!("file-group-key-on-share-consumer", key, statement)))
    })
}

impl ClientConfig {
    /// Parses the settings of a declared client, which connects to `bootstrap`.
    pub(crate) fn read(
        experiment: &Experiment,
        client: &DeclaredClient,
        bootstrap: &str,
    ) -> Result<ClientConfig, ConfigError> {
        let mut given = client.config.clone();
        given.insert("bootstrap.servers".to_string(), bootstrap.to_string());
        let program = experiment.program_of(&client.name);

        Ok(match client.kind {
            ClientKind::Producer => {
                let plugins = program.map(Program::producer_plugins).unwrap_or_default();
                ClientConfig::Producer(ProducerConfig::parse(&given)?, plugins)
            }
            ClientKind::Consumer => {
                let plugins = program.map(Program::consumer_plugins).unwrap_or_default();
                ClientConfig::Consumer(ConsumerConfig::parse(&given)?, plugins)
            }
            ClientKind::ShareConsumer => ClientConfig::ShareConsumer(ShareConsumerConfig::parse(&given)?),
            ClientKind::Admin => {
                // With Kafka's default of 30 s, a request to a paused node would stall the program that long.
                given
                    .entry("request.timeout.ms".to_string())
                    .or_insert_with(|| "2000".to_string());
                ClientConfig::Admin(AdminConfig::parse(&given)?)
            }
            ClientKind::Raw => ClientConfig::Raw(AdminConfig::parse(&given)?),
        })
    }

    /// Creates the client.
    pub(crate) fn make(&self, name: &str, seed: u64) -> Client {
        match self {
            ClientConfig::Producer(config, plugins) => Client::producer(name, config.clone(), plugins.clone(), seed),
            ClientConfig::Consumer(config, plugins) => Client::consumer(name, config.clone(), plugins.clone(), seed),
            ClientConfig::ShareConsumer(settings) => Client::share_consumer(name, settings.clone(), seed),
            ClientConfig::Admin(config) => Client::admin(name, config.clone(), seed),
            ClientConfig::Raw(config) => Client::raw(name, config.clone()),
        }
    }
}
