//! Configures and starts a [`Cluster`].

use std::collections::BTreeMap;

use super::node::TestNode;
use super::requests::UnusedFaultCheck;
use super::{Cluster, Error};
use crate::lab::gateway::AddressOptions;
use crate::native::nodes::{ClientAccess, Ports, TemporaryDirectory, topology};
use crate::native::os;
use crate::native::proxy::ClientProxy;
use crate::native::server_settings::{self, SettingsError};
use crate::protocol::config::ServerConfig;
use crate::protocol::node::NewTopic;
use crate::simulator::experiment::Role;

/// The most nodes of one role, because dedicated controllers have the ids from 100.
const NODES_MAX: u16 = 99;

/// The keys that differ from Kafka's defaults. The module's documentation explains each.
const DEFAULTS: [(&str, u32); 8] = [
    ("group.min.session.timeout.ms", 1000),
    ("group.consumer.heartbeat.interval.ms", 500),
    ("group.consumer.min.heartbeat.interval.ms", 500),
    ("group.share.heartbeat.interval.ms", 500),
    ("group.share.min.heartbeat.interval.ms", 500),
    ("offsets.topic.num.partitions", 3),
    ("transaction.state.log.num.partitions", 3),
    ("share.coordinator.state.topic.num.partitions", 3),
];

/// The nodes, topics and broker keys of a [`Cluster`].
#[derive(Debug, Clone)]
#[must_use]
pub struct ClusterBuilder {
    brokers: u16,
    controllers: Option<u16>,
    topics: Vec<NewTopic>,
    keys: BTreeMap<String, String>,
    addresses: AddressOptions,
}

impl Default for ClusterBuilder {
    fn default() -> ClusterBuilder {
        let addresses = AddressOptions::default();
        ClusterBuilder { brokers: 1, controllers: None, topics: Vec::new(), keys: BTreeMap::new(), addresses }
    }
}

impl ClusterBuilder {
    /// The number of brokers, from 1 (the default) to 99.
    pub fn brokers(self, brokers: u16) -> ClusterBuilder {
        ClusterBuilder { brokers, ..self }
    }

    /// Runs 1 to 99 dedicated controllers. By default every broker is also a controller, so a failover needs a majority of
    /// the brokers.
    pub fn controllers(self, controllers: u16) -> ClusterBuilder {
        ClusterBuilder { controllers: Some(controllers), ..self }
    }

    /// Adds a topic with `default.replication.factor` replicas. [`Cluster::create_topic`] has more options.
    pub fn topic(mut self, name: &str, partitions: i32) -> ClusterBuilder {
        // A replication factor of -1 selects the broker's default.
        self.topics
            .push(NewTopic { name: name.to_owned(), partitions, replication_factor: -1, ..NewTopic::default() });
        self
    }

    /// Sets one of Kafka's broker keys on every node.
    pub fn set(mut self, key: &str, value: impl ToString) -> ClusterBuilder {
        self.keys.insert(key.trim().to_owned(), value.to_string());
        self
    }

    /// The first broker's port. The other brokers and then the controllers use the next ones. By default, or with 0, all
    /// use free ports.
    pub fn port(mut self, first: u16) -> ClusterBuilder {
        self.addresses.port = Some(first);
        self
    }

    /// Accepts clients on this IP address instead of 127.0.0.1. There is no authentication. `0.0.0.0` stands for every
    /// address of the machine, and needs [`advertise`](ClusterBuilder::advertise).
    pub fn bind(mut self, address: &str) -> ClusterBuilder {
        self.addresses.bind = Some(address.to_owned());
        self
    }

    /// The address that clients are told to use, by default the bound one.
    ///
    /// It is `HOST`, or for a proxy with other ports `HOST:PORT` with the first of consecutive ports, or
    /// `HOST:PORT,PORT,…` with one for each broker. Ports need [`port`](ClusterBuilder::port).
    pub fn advertise(mut self, address: &str) -> ClusterBuilder {
        self.addresses.advertise = Some(address.to_owned());
        self
    }

    /// Starts the nodes, and waits until they serve and every topic has its leaders. Like `steplog broker`, it raises
    /// the process's soft limit of open files.
    ///
    /// Fails on an invalid value, a misspelled key, a key that differs between nodes (ids, roles, listeners and
    /// directories), an address that cannot be bound, or a topic that the cluster rejects.
    pub fn start(self) -> Result<Cluster, Error> {
        self.validate()?;
        let addresses = self
            .addresses
            .check(self.brokers, ["port", "bind", "advertise"])
            .map_err(Error)?;

        os::raise_open_file_limit();
        let directory = TemporaryDirectory::create("test")
            .map_err(|error| Error(format!("cannot create a temporary directory: {error}")))?;

        let roles = topology::roles(self.brokers, self.controllers);
        let ports = Ports::reserve_for_clients(&topology::listeners(&roles), addresses, ClientAccess::Proxied)
            .map_err(|(address, error)| Error(format!("cannot listen on {address}: {error}")))?;
        let proxy = ClientProxy::start(topology::with_role(&roles, Role::Broker).collect())
            .map_err(|error| Error(format!("cannot start the proxy: {error}")))?;

        let mut nodes = BTreeMap::new();
        for (&id, node_roles) in &roles {
            let config = self.configure(topology::keys(&roles, &ports, id, directory.path()))?;
            let port = proxy.port(&config, &ports);
            nodes.insert(id, TestNode::new(config, node_roles.clone(), port, ports.direct_routes()));
        }

        let check = UnusedFaultCheck(proxy.interception.clone());
        let mut cluster = Cluster { nodes, proxy, ports, _directory: directory, _unused_fault_check: check };
        for node in cluster.nodes.values_mut() {
            node.start()?;
        }
        cluster.wait_until_ready()?;
        for topic in self.topics {
            cluster.create_topic(topic)?;
        }
        Ok(cluster)
    }

    fn validate(&self) -> Result<(), Error> {
        for (role, count) in [("brokers", Some(self.brokers)), ("controllers", self.controllers)] {
            if let Some(count) = count.filter(|count| !(1..=NODES_MAX).contains(count)) {
                return Err(Error(format!("the number of {role} must be from 1 to {NODES_MAX}, not {count}")));
            }
        }

        let managed = self
            .keys
            .keys()
            .find(|key| topology::MANAGED_KEYS.contains(&key.as_str()));
        match managed {
            Some(key) => Err(Error(format!("cannot set {key}: the cluster chooses it for each node"))),
            None => Ok(()),
        }
    }

    fn configure(&self, mut keys: BTreeMap<String, String>) -> Result<ServerConfig, Error> {
        let defaults = topology::FAST_FAILOVER.into_iter().chain(DEFAULTS);
        keys.extend(defaults.map(|(key, value)| (key.to_owned(), value.to_string())));
        keys.insert("default.replication.factor".to_owned(), self.brokers.min(3).to_string());
        keys.extend(self.keys.clone());

        let set: Vec<String> = keys.iter().map(|(key, value)| format!("{key}={value}")).collect();
        server_settings::load(None, &set).map_err(|error| match error {
            // The origin would name `--set`, which a test does not use.
            SettingsError::Refused { error, .. } => Error(SettingsError::Refused { origin: None, error }.to_string()),
            error => Error(error.to_string()),
        })
    }
}
