//! What the reader's controls and commands act on: the cluster, its programs, and the settings that were changed.
//!
//! A client's configuration has three layers, each of which overrides the previous one:
//!
//! 1. the keys in the experiment;
//! 2. the keys with which its program has last restarted or created it;
//! 3. the reader's [`Setting`]s.
//!
//! A setting is sent to the running client at once. If the client reads that key only when it starts, the setting is
//! *deferred*, and joins the third layer at the client's next start.

use std::sync::Arc;

use super::Member;
use super::added_clients::is_unedited;
use super::cluster::SimulatedCluster;
use crate::basics::message::{Argument, message};
use crate::basics::ordered::BTreeMap;
use crate::kafka::metadata::TOPIC_RESOURCE;
use crate::lab::console::Check;
use crate::protocol::config::BROKER_KEYS;
use crate::protocol::node::{CallId, Causes, Command, ConfigResource, Duration, EventId, Instant};
use crate::simulator::experiment::{
    ADMIN, Acknowledgement, BadConfig, Experiment, INTERNAL_TOPIC_KEYS, Role, ServerNode, Target,
};
use crate::simulator::runner::Programs;
use crate::simulator::script::program::JavaProgram;
use crate::simulator::script::{Client, ClientKind};
use crate::simulator::sim::{ProcessId, ProcessState};

/// The keys that a client reads only when it starts.
const START_KEYS: [&str; 4] = ["group.id", "group.instance.id", "group.protocol", "transactional.id"];

/// A change of a client's configuration during a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setting {
    /// The client's name.
    pub client: String,
    pub key: String,
    pub value: String,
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
    /// The settings that the topic overrides. They are unknown while it is being created, and on native nodes.
    pub(crate) config: Vec<(String, String)>,
    /// Kafka's id, by which it differs from a deleted topic of the same name. It is unknown whenever `config` is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) id: Option<String>,
}

#[derive(Clone)]
pub(super) struct Scenario {
    pub cluster: SimulatedCluster,
    /// The programs hold the experiment, with the nodes and clients that the reader has added.
    pub programs: Programs,
    /// Whether it is an embedded cluster or its replay.
    pub serves_real_clients: bool,
    /// The reader's settings, oldest first.
    settings: Arc<Vec<Setting>>,
    /// The reader's settings of [`START_KEYS`], which wait until their client starts again.
    deferred: Vec<Setting>,
}

impl Scenario {
    pub(crate) fn new(cluster: SimulatedCluster, programs: Programs) -> Scenario {
        Scenario { cluster, programs, serves_real_clients: false, settings: Arc::default(), deferred: Vec::new() }
    }

    pub(crate) fn experiment(&self) -> &Arc<Experiment> {
        self.programs.experiment()
    }

    /// Cluster time since t = 0.
    pub(crate) fn elapsed(&self) -> Duration {
        self.programs
            .begun()
            .map_or(Duration::ZERO, |begun| self.cluster.world.now().since(begun))
    }

    /// The broker that would be added: it has the settings that all brokers share.
    pub(crate) fn next_broker(&self) -> Check<ServerNode> {
        if self.serves_real_clients {
            return Err(message!("control-hosted-broker"));
        }

        let experiment = self.experiment();
        let highest = self.cluster.servers().keys().next_back().copied().unwrap_or(0);
        let id = highest
            .checked_add(1)
            .ok_or_else(|| message!("control-no-node-id", highest))?;
        let mut config = experiment
            .brokers()
            .next()
            .map(|node| node.config.clone())
            .unwrap_or_default();
        let is_shared =
            |key: &String, value: &String| experiment.brokers().all(|node| node.config.get(key) == Some(value));
        config.retain(|key, value| is_shared(key, value));
        Ok(ServerNode { id, roles: vec![Role::Broker], config })
    }

    /// Adds and starts a broker, and returns its id.
    pub(crate) fn start_next_broker(&mut self, event: EventId) -> Check<i32> {
        // The defaults of these keys depend on the number of brokers. Write their current values into every node's
        // settings first, so that the new broker does not change them and all nodes agree.
        let brokers = self.experiment().brokers().count();
        for node in &mut self.programs.experiment_mut().cluster.nodes {
            for (key, default_max) in INTERNAL_TOPIC_KEYS {
                node.config
                    .entry(key.to_owned())
                    .or_insert_with(|| brokers.clamp(1, default_max).to_string());
            }
        }

        let node = self.next_broker()?;
        self.cluster.start_node(self.programs.experiment(), &node, event)?;

        let id = node.id;
        let experiment = self.programs.experiment_mut();
        // An empty focus already includes every node.
        if !experiment.focus.nodes.is_empty() {
            experiment.focus.nodes.push(node.id);
        }
        experiment.cluster.nodes.push(node);
        Ok(id)
    }

    /// Gives a process to each client that a program has added to the experiment.
    pub(crate) fn add_created_clients(&mut self) {
        // Both lists have the same order, so the first client without a process is at the index `clients().len()`.
        while let Some(client) = self.programs.experiment().clients.get(self.cluster.clients().len()) {
            if let Err(why) = self.cluster.add_client(self.programs.experiment(), client) {
                self.programs.stop(why);
                return;
            }
        }
    }

    /// The user topics in the order of their names, followed by those that are being created.
    pub(crate) fn topics(&self) -> Vec<TopicSummary> {
        let mut topics = Vec::new();
        if let Some(metadata) = self.cluster.metadata() {
            for topic in metadata.topics_by_name() {
                let first = topic.partitions.values().next();
                let overrides = metadata.configs_of(TOPIC_RESOURCE, &topic.name).into_iter().flatten();
                topics.push(TopicSummary {
                    name: topic.name.clone(),
                    partitions: topic.partitions.len() as i32,
                    replication_factor: first.map_or(0, |first| first.replicas.len() as i16),
                    config: overrides.map(|(key, value)| (key.clone(), value.clone())).collect(),
                    id: Some(topic.id.to_string()),
                });
            }
        }
        // If the nodes are native processes, the topics come from a relay instead of the metadata.
        if let Some(relay) = self
            .cluster
            .running_relays()
            .find(|relay| !relay.status.topics.is_empty())
        {
            topics.extend_from_slice(&relay.status.topics);
        }
        topics.retain(|topic| !topic.name.starts_with("__"));

        for new in self.programs.pending_topics() {
            if topics.iter().all(|topic| topic.name != new.name) {
                let partitions = new.partitions;
                let replication_factor = new.replication_factor;
                topics.push(TopicSummary {
                    name: new.name.clone(),
                    partitions,
                    replication_factor,
                    config: Vec::new(),
                    id: None,
                });
            }
        }
        topics
    }

    pub(crate) fn partition_count(&self, name: &str) -> Option<i32> {
        self.topics()
            .iter()
            .find(|topic| topic.name == name)
            .map(|topic| topic.partitions)
    }

    /// The index of one of the reader's or the file's clients. The runner's own admin client is never found.
    pub(crate) fn client_named(&self, name: &str) -> Check<usize> {
        let names = || self.experiment().clients.iter().map(|client| client.name.as_str());
        let index = names().position(|known| known == name && known != ADMIN);
        index.ok_or_else(|| message!("no-such-client", name).suggesting(name, names().filter(|known| *known != ADMIN)))
    }

    /// Fails for a Java program's client, which only its program may call.
    pub(crate) fn check_not_java(&self, name: &str) -> Check {
        let is_java = self
            .client_named(name)
            .is_ok_and(|client| self.programs.is_started_by_program(client));
        if is_java { Err(message!("control-java-client", name)) } else { Ok(()) }
    }

    /// A new client called `name` that copies the Java client called `original`, and the program for it to run.
    pub(crate) fn instance_of(&self, original: &str, name: &str) -> Check<(Client, JavaProgram)> {
        let client = &self.experiment().clients[self.client_named(original)?];
        let program = self
            .experiment()
            .java_program(original)
            .ok_or_else(|| message!("control-not-java", name = original))?;

        // `java_config` includes the settings of the program's declared producer, so the copy does not refer to that.
        let config = self.experiment().java_config(original);
        let client = Client { name: name.to_owned(), kind: client.kind, config };
        Ok((client, JavaProgram { producer: None, ..program.clone() }))
    }

    /// How an added share consumer acknowledges its records. It is `None` if the client runs any other program.
    pub(crate) fn acknowledgement_of(&self, name: &str) -> Option<Acknowledgement> {
        if self.experiment().client(name)?.kind != ClientKind::ShareConsumer {
            return None;
        }

        let program = self.experiment().program_of(name)?;
        let topics = program.topics();
        Acknowledgement::ALL
            .iter()
            .copied()
            .find(|known| is_unedited(program, &known.source(&topics)))
    }

    /// The resource on which an admin request can change this key during the run. It is `None` for a client, and if
    /// the change must wait for a node's next start.
    pub(crate) fn dynamic_resource(&self, target: &Target, key: &str) -> Option<ConfigResource> {
        let dynamic_key = BROKER_KEYS.find(key).filter(|key| key.is_dynamic());
        match target {
            Target::Client { .. } => None,
            Target::Topic { name } => Some(ConfigResource::Topic(name.clone())),
            Target::Brokers => {
                let is_cluster_wide = dynamic_key.is_some_and(|key| !key.is_per_broker());
                is_cluster_wide.then_some(ConfigResource::ClusterDefault)
            }
            // A change for one broker must be sent to that broker, so it must be up.
            Target::Node { id } => {
                let is_up = self.cluster.world.state(*self.cluster.servers().get(id)?) != ProcessState::Down;
                let is_broker = self.experiment().brokers().any(|node| node.id == *id);
                (dynamic_key.is_some() && is_up && is_broker).then_some(ConfigResource::Broker(*id))
            }
        }
    }

    /// A client's keys as the experiment and then the reader have set them.
    pub(crate) fn config_of(&self, client: &Client) -> BTreeMap<String, String> {
        let index = self.experiment().clients.iter().position(|known| known == client);
        let as_started = index.and_then(|index| self.programs.client_to_start(index));
        let mut keys = as_started.map_or_else(|| client.config.clone(), |started| started.config);
        keys.extend(pairs_of(&self.settings, client));
        keys
    }

    /// Checks a setting of a Java program's client, together with those that the program is known to give it. The
    /// setting of any other client passes.
    pub(crate) fn check_java_setting(&self, Setting { client: name, key, value }: &Setting) -> Result<(), BadConfig> {
        let Ok(index) = self.client_named(name) else { return Ok(()) };
        if !self.programs.is_started_by_program(index) || names_plugin(key) {
            return Ok(());
        }
        let Some(mut client) = self.programs.client_to_start(index) else { return Ok(()) };

        // A program's declared `config` may mix the keys of several clients, so keep only those of this kind of client.
        let known_keys = client.kind.known_keys();
        client
            .config
            .retain(|key, _| !names_plugin(key) && known_keys.iter().any(|known| known.name == key));

        // The Java code may be what sets `group.id`. Use a placeholder, so that the check does not fail without one.
        if client.kind.is_consumer() {
            client
                .config
                .entry("group.id".to_owned())
                .or_insert_with(|| name.clone());
        }

        client.config.insert(key.clone(), value.clone());
        self.experiment().simulated_client_config(&client).map(drop)
    }

    /// The process of the setting's client, and its configuration with the setting applied. Fails if the client would
    /// refuse that configuration.
    pub(crate) fn config_with(&self, setting: &Setting) -> Result<(ProcessId, BTreeMap<String, String>), BadConfig> {
        let invalid = |why| BadConfig::new(&setting.client, why);
        // Until its program creates it, a client's process is a placeholder that accepts anything.
        if let Ok(index) = self.client_named(&setting.client)
            && !self.programs.has_been_created(index)
        {
            self.check_java_setting(setting)?;
        }

        let mut clients = self.experiment().clients.iter().zip(self.cluster.clients());
        let (client, process) = clients
            .find(|(client, _)| client.name == setting.client)
            .ok_or_else(|| invalid(message!("control-unknown-client")))?;

        let mut keys = self.config_of(client);
        keys.extend(pairs_of(&self.deferred, client));
        keys.insert("bootstrap.servers".to_owned(), self.experiment().simulated_bootstrap());
        keys.insert(setting.key.clone(), setting.value.clone());

        if let Some(Member::Client(machine)) = self.cluster.world.machine(*process) {
            machine.accepts(&keys).map_err(|error| invalid(error.to_message()))?;
        }
        Ok((*process, keys))
    }

    /// Sends a setting to its client, and remembers it for the client's later starts. Ignores an invalid setting.
    pub(crate) fn set(&mut self, at: Instant, setting: &Setting, because: Option<EventId>) {
        let Ok((process, keys)) = self.config_with(setting) else { return };
        let command = Command::Configure { set: format!("{}={}", setting.key, setting.value), keys };
        self.cluster
            .world
            .command(at, process, CallId::NONE, command, because.map(Causes::from));

        let is_deferred = START_KEYS.contains(&setting.key.as_str());
        let settings = if is_deferred { &mut self.deferred } else { Arc::make_mut(&mut self.settings) };
        settings.retain(|old| old.client != setting.client || old.key != setting.key);
        settings.push(setting.clone());
    }

    /// Applies the settings that a client reads only when it starts. Call this when it is about to start.
    pub(crate) fn apply_deferred_settings(&mut self, client: &str) {
        for setting in self.deferred.extract_if(.., |setting| setting.client == client) {
            Arc::make_mut(&mut self.settings).push(setting);
        }
    }
}

/// Whether the key's value is a class. Only the program can load it, so it cannot be checked beforehand.
fn names_plugin(key: &str) -> bool {
    ["serializer", ".class", ".classes"]
        .iter()
        .any(|suffix| key.ends_with(suffix))
}

/// The keys and values of the settings for this client.
fn pairs_of(settings: &[Setting], client: &Client) -> impl Iterator<Item = (String, String)> {
    let of_client = settings.iter().filter(|setting| setting.client == client.name);
    of_client.map(|setting| (setting.key.clone(), setting.value.clone()))
}
