//! A process of an experiment's simulated cluster: a server with its disk, a client, or a tool.

use std::sync::Arc;

use super::{ClientKind, Experiment, Role, ServerNode};
use crate::broker::{Server, ServerConfig};
use crate::client::{
    AdminConfig, Client, ConfigError, ConsumerConfig, ConsumerPlugins, ConsumerSettings, ProducerConfig,
    ProducerPlugins, ProducerSettings, ShareConsumerSettings,
};
use crate::config::GROUP_KEYS;
use crate::disk::{Disk, DiskError, FileId, MemoryDisk};
use crate::log::LOG_SUFFIX;
use crate::node::{Address, At, ConnId, Effect, Input, Instant, Node};
use crate::ordered::BTreeMap;
use crate::record::without_last_batches;
use crate::script::program::Program;
use crate::sim::{DiskLoss, Machine};

/// All simulated brokers use the same port, because each node has its own host.
const BROKER_PORT: u16 = 9092;
const CONTROLLER_PORT: u16 = 9093;

/// Keys that default to the number of brokers, each with its highest default.
pub(crate) const INTERNAL_TOPIC_KEYS: [(&str, usize); 5] = [
    ("offsets.topic.replication.factor", 3),
    ("transaction.state.log.replication.factor", 3),
    ("transaction.state.log.min.isr", 2),
    ("share.coordinator.state.topic.replication.factor", 3),
    ("share.coordinator.state.topic.min.isr", 2),
];

#[derive(Clone)]
pub enum Member {
    Server(Box<Server<MemoryDisk>>),
    Client(Box<ClientProcess>),
    Tool(Box<crate::lab::tool_process::ToolProcess>),
}

/// A client, with the configuration to recreate it after a restart.
#[derive(Clone)]
pub struct ClientProcess {
    name: Arc<str>,
    config: Arc<ClientConfig>,
    client: Client,
}

/// A client's settings, and the plugins that its program defines.
#[derive(Debug, Clone)]
pub enum ClientConfig {
    Producer(ProducerConfig, ProducerPlugins),
    Consumer(ConsumerConfig, ConsumerPlugins),
    Admin(AdminConfig),
    Raw(AdminConfig),
    /// A producer with settings that [`ProducerConfig`] cannot hold, such as a transactional id.
    ExtendedProducer(ProducerSettings, ProducerPlugins),
    /// A consumer with settings that [`ConsumerConfig`] cannot hold, such as a group.
    ExtendedConsumer(ConsumerSettings, ConsumerPlugins),
    #[doc(hidden)]
    ShareConsumer(ShareConsumerSettings),
}

/// A configuration that Kafka would reject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BadConfig {
    /// The client's name, or `node 1`.
    pub of: String,
    pub why: String,
}

impl std::fmt::Display for BadConfig {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {}", self.of, self.why)
    }
}

impl std::error::Error for BadConfig {}

impl ServerNode {
    /// The node's name, which is also its host name in the simulated network.
    pub fn host(&self) -> String {
        let role = if self.roles.contains(&Role::Broker) { "broker" } else { "controller" };
        format!("{role}-{}", self.id)
    }

    /// Its `server.properties`, if every node is at the host and ports that `address` gives for (node, role).
    pub fn properties(
        &self,
        experiment: &Experiment,
        address: impl Fn(&ServerNode, Role) -> Address,
    ) -> BTreeMap<String, String> {
        let at = |node: &ServerNode, role| {
            let Address { host, port } = address(node, role);
            format!("{host}:{port}")
        };
        let mut properties = ServerConfig::standalone_properties(self.id, &address(self, Role::Broker));
        let roles = self.roles.iter().map(|role| match role {
            Role::Broker => ("broker", format!("PLAINTEXT://{}", at(self, Role::Broker))),
            Role::Controller => ("controller", format!("CONTROLLER://{}", at(self, Role::Controller))),
        });
        let (roles, listeners): (Vec<&str>, Vec<String>) = roles.unzip();
        let voters = experiment.cluster.nodes.iter().filter(|node| node.roles.contains(&Role::Controller));
        let voters: Vec<String> = voters.map(|node| format!("{}@{}", node.id, at(node, Role::Controller))).collect();
        for (key, value) in [
            ("process.roles", roles.join(",")),
            ("listeners", listeners.join(",")),
            ("controller.quorum.voters", voters.join(",")),
            // The settings with which experiments are recorded on Apache Kafka.
            ("group.initial.rebalance.delay.ms", "0".to_string()),
        ] {
            properties.insert(key.to_string(), value);
        }
        for (key, most) in INTERNAL_TOPIC_KEYS {
            properties.insert(key.to_string(), experiment.brokers().count().clamp(1, most).to_string());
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
        self.cluster.nodes.iter().filter(|node| node.roles.contains(&Role::Broker))
    }

    /// `bootstrap.servers` in the simulated network.
    pub(crate) fn simulated_bootstrap(&self) -> String {
        let brokers: Vec<String> = self.brokers().map(|node| format!("{}:{BROKER_PORT}", node.host())).collect();
        brokers.join(",")
    }

    /// Validates the configuration of every node and client.
    pub fn check_configs(&self) -> Result<(), BadConfig> {
        self.cluster.nodes.iter().try_for_each(|node| Member::server(self, node).map(|_| ()))?;
        self.clients.iter().try_for_each(|client| Member::client(self, client).map(|_| ()))
    }
}

impl Member {
    pub fn server(experiment: &Experiment, node: &ServerNode) -> Result<Member, BadConfig> {
        let properties = node.properties(experiment, simulated_address);
        let mut config = ServerConfig::from_properties(&properties)
            .map_err(|error| BadConfig { of: format!("node {}", node.id), why: error.to_string() })?;
        config.features = experiment.cluster.features.clone();
        config.rules = experiment.cluster.rules_off.iter().fold(config.rules, |rules, rule| rules.without(*rule));
        Ok(Member::Server(Box::new(Server::new(config, MemoryDisk::new(), 0))))
    }

    pub fn client(experiment: &Experiment, client: &super::Client) -> Result<Member, BadConfig> {
        let config = ClientConfig::read(experiment, client, &experiment.simulated_bootstrap());
        let config = config.map_err(|error| BadConfig {
            of: client.name.clone(),
            why: misplaced_group_key(client).unwrap_or_else(|| error.to_string()),
        })?;
        let made = config.make(&client.name, 0);
        let process = ClientProcess { name: client.name.as_str().into(), config: Arc::new(config), client: made };
        Ok(Member::Client(Box::new(process)))
    }

    pub fn as_server(&self) -> Option<&Server<MemoryDisk>> {
        if let Member::Server(server) = self { Some(server) } else { None }
    }

    /// What a terminal shows in front of a line of input for this process.
    pub(crate) fn prompt(&self) -> &'static str {
        self.as_tool().map_or("", |tool| tool.prompt())
    }
}

/// Says where to set a key that a share consumer was given, if that is a setting of its group.
fn misplaced_group_key(client: &super::Client) -> Option<String> {
    let mut given = client.config.iter().filter(|_| client.kind == ClientKind::ShareConsumer);
    given.find_map(|(key, value)| {
        let of_group = GROUP_KEYS.find(&format!("share.{}", key.trim_start_matches("share.")))?.name;
        let group = client.config.get("group.id").map_or("GROUP", String::as_str);
        let fix = format!("run `alter_config(group {group}, {of_group}={value})` in an admin client");
        Some(format!("`{key}` cannot be set on a share consumer: {fix}"))
    })
}

impl ClientProcess {
    /// Checks that the client accepts these settings, without applying them.
    pub(crate) fn accepts(&self, keys: &BTreeMap<String, String>) -> Result<(), ConfigError> {
        self.client.clone().configure(keys)
    }
}

impl ClientConfig {
    pub fn read(experiment: &Experiment, client: &super::Client, bootstrap: &str) -> Result<ClientConfig, ConfigError> {
        let mut given = client.config.clone();
        given.insert("bootstrap.servers".to_string(), bootstrap.to_string());
        let program = experiment.program_of(&client.name);
        Ok(match client.kind {
            ClientKind::Producer => {
                let plugins = program.map(Program::producer_plugins).unwrap_or_default();
                match ProducerConfig::parse(&given) {
                    Ok(config) if !given.contains_key("transactional.id") => ClientConfig::Producer(config, plugins),
                    _ => ClientConfig::ExtendedProducer(ProducerSettings::parse(&given)?, plugins),
                }
            }
            ClientKind::Consumer => {
                let plugins = program.map(Program::consumer_plugins).unwrap_or_default();
                match ConsumerConfig::parse(&given) {
                    Ok(config) if !given.contains_key("group.id") => ClientConfig::Consumer(config, plugins),
                    _ => ClientConfig::ExtendedConsumer(ConsumerSettings::parse(&given)?, plugins),
                }
            }
            ClientKind::ShareConsumer => ClientConfig::ShareConsumer(ShareConsumerSettings::parse(&given)?),
            ClientKind::Admin => {
                // With Kafka's default of 30 s, a request to a paused node would stall the program that long.
                given.entry("request.timeout.ms".to_string()).or_insert_with(|| "2000".to_string());
                ClientConfig::Admin(AdminConfig::parse(&given)?)
            }
            ClientKind::Raw => ClientConfig::Raw(AdminConfig::parse(&given)?),
        })
    }

    pub fn make(&self, name: &str, seed: u64) -> Client {
        match self {
            ClientConfig::Producer(config, plugins) => {
                Client::producer_with(name, config.clone(), plugins.clone(), seed)
            }
            ClientConfig::Consumer(config, plugins) => {
                Client::consumer_with(name, config.clone(), plugins.clone(), seed)
            }
            ClientConfig::ExtendedProducer(settings, plugins) => {
                Client::producer_from(name, settings.clone(), plugins.clone(), seed)
            }
            ClientConfig::ExtendedConsumer(settings, plugins) => {
                Client::consumer_from(name, settings.clone(), plugins.clone(), seed)
            }
            ClientConfig::ShareConsumer(settings) => Client::share_consumer(name, settings.clone(), seed),
            ClientConfig::Admin(config) => Client::admin(name, config.clone(), seed),
            ClientConfig::Raw(config) => Client::raw(name, config.clone()),
        }
    }
}

impl Node for Member {
    fn handle(&mut self, at: At, input: Input, out: &mut Vec<Effect>) {
        match self {
            Member::Server(server) => server.handle(at, input, out),
            Member::Client(process) => process.client.handle(at, input, out),
            Member::Tool(tool) => tool.handle(at, input, out),
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match self {
            Member::Server(server) => server.next_timeout(),
            Member::Client(process) => process.client.next_timeout(),
            Member::Tool(tool) => tool.next_timeout(),
        }
    }
}

impl Machine for Member {
    fn boot(&mut self, seed: u64) {
        match self {
            Member::Server(server) => {
                // A crash closes the open files, but keeps the written data.
                let mut disk = server.disk().clone();
                disk.process_kill();
                **server = Server::new(server.config().clone(), disk, seed);
            }
            Member::Client(process) => process.client = process.config.make(&process.name, seed),
            Member::Tool(tool) => tool.boot(seed),
        }
    }

    fn flush(&mut self, file: FileId) -> Result<(), DiskError> {
        // Only a server has a disk.
        let Member::Server(server) = self else { return Ok(()) };
        server.disk_mut().flush(file)
    }

    fn inject_error(&mut self, conn: ConnId, correlation_id: i32, error_code: i16) {
        if let Member::Server(server) = self
            && let Some(connections) = server.broker_connections()
        {
            connections.inject_error(conn, correlation_id, crate::wire::ErrorCode(error_code));
        }
    }

    fn lose(&mut self, loss: DiskLoss) {
        let Member::Server(server) = self else { return };
        match loss {
            DiskLoss::Everything => *server.disk_mut() = MemoryDisk::new(),
            DiskLoss::Unflushed { batches: None } => server.disk_mut().power_cut(),
            DiskLoss::Unflushed { batches: Some(batches) } => {
                server.disk_mut().lose_tails(LOG_SUFFIX, |unflushed| without_last_batches(unflushed, batches));
            }
            DiskLoss::Tail { bytes } => {
                server
                    .disk_mut()
                    .lose_tails(LOG_SUFFIX, |unflushed| (unflushed.len() as u64).saturating_sub(bytes.into()));
            }
            DiskLoss::LogDir(number) => {
                let config = server.config();
                let log_dir = config.log_dirs.get(number as usize);
                // The directory of the metadata log is the root of the disk, whose path is empty.
                let log_dir = log_dir.filter(|log_dir| **log_dir != config.metadata_log_dir).cloned();
                server.disk_mut().fail(&log_dir.unwrap_or_default());
            }
        }
    }
}
