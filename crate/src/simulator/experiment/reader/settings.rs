//! Checks all Kafka settings in a file, and reports each error at its key.
//!
//! The settings are validated by the parsers of the server and the clients. Those stop at their first error, and know
//! no positions. So [`Checker`] finds the key that an error is about, reports the error there, and parses the settings
//! again without that key. An [`At`] is a value with its `byte` position in the file.

use super::section::{Config, without_positions};
use super::source::{At, Source};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::client;
use crate::protocol::config;
use crate::protocol::config::{BrokerConfigs, ServerConfig, TOPIC_KEYS, check_topic_configs, is_small_segment};
use crate::simulator::experiment::config::misplaced_group_key;
use crate::simulator::experiment::{BadConfig, ClientConfig, Experiment, Role, ServerNode};
use crate::simulator::script::Client;

/// The settings of each node, topic and client, with their positions in the file. Each list has the same order as the
/// corresponding list of the experiment.
#[derive(Default)]
pub(super) struct Settings {
    pub nodes: Vec<At<Config>>,
    pub topics: Vec<At<Config>>,
    pub clients: Vec<At<Config>>,
}

struct SettingError {
    message: Message,
    /// The keys that may have caused the error. It is reported at the first of them that the file sets.
    keys: Vec<String>,
}

impl Settings {
    /// Validates every setting with the parser of the process that uses it.
    pub(crate) fn check(&self, source: Source<'_>, experiment: &Experiment) {
        let mut checker = Checker { source, reported: BTreeSet::new() };

        // Topics are checked against the configuration of a controller, and so only if there is a valid one.
        let controller = self.check_nodes(&mut checker, experiment);
        if let Some(server) = &controller {
            let broker = BrokerConfigs { node: None, cluster: None, server };
            for settings in &self.topics {
                checker.check(settings, |config| check_topic(&config, broker));
            }
        }

        for (client, settings) in experiment.clients.iter().zip(&self.clients) {
            // A Java program's clients check their own settings when they are created, as in Kafka.
            if !experiment.is_created_by_program(&client.name) {
                checker.check(settings, |config| check_client(experiment, &Client { config, ..client.clone() }));
            }
        }
    }

    /// Checks each node. Returns the configuration of the first controller that is valid without its rejected keys.
    fn check_nodes(&self, checker: &mut Checker<'_>, experiment: &Experiment) -> Option<ServerConfig> {
        let nodes = &experiment.cluster.nodes;
        let is_controller = |node: &ServerNode| node.roles.contains(&Role::Controller);
        // A cluster without a controller has been reported already. Its nodes are not checked.
        if !nodes.iter().any(is_controller) {
            return None;
        }

        let mut controller = None;
        for (node, settings) in nodes.iter().zip(&self.nodes) {
            let server =
                checker.check(settings, |config| check_node(experiment, &ServerNode { config, ..node.clone() }));
            if controller.is_none() && is_controller(node) {
                controller = server;
            }
        }
        controller
    }
}

struct Checker<'a> {
    source: Source<'a>,
    /// The positions of the errors so far. Nodes share the keys of `[cluster]`; an error in one is reported once.
    reported: BTreeSet<usize>,
}

impl Checker<'_> {
    /// Runs `parse` on the settings. After an error, it reports the error at its key, removes that key, and runs
    /// `parse` again, to find further errors. Returns the first successful result, if there is one.
    fn check<T>(
        &mut self,
        settings: &At<Config>,
        parse: impl Fn(BTreeMap<String, String>) -> Result<T, SettingError>,
    ) -> Option<T> {
        let mut remaining = settings.value.clone();
        // A full source records no more errors.
        while !self.source.is_full() {
            let SettingError { mut message, keys } = match parse(without_positions(&remaining)) {
                Ok(value) => return Some(value),
                Err(error) => error,
            };

            let rejected_value = remove_first_of(&keys, &mut remaining);
            let Some(At { value, byte }) = rejected_value else {
                // The file sets none of the keys, so the error belongs to the table. Parsing again would repeat it.
                self.report_once(settings.byte, message);
                return None;
            };

            // For a segment size below Kafka's minimum, the message adds the setting that allows that size.
            if keys.first().is_some_and(|key| is_small_segment(key, &value)) {
                message = message!("file-small-segments", message, value);
            }
            self.report_once(byte, message);
        }
        None
    }

    fn report_once(&mut self, byte: usize, message: Message) {
        let is_first_report = self.reported.insert(byte);
        if is_first_report {
            self.source.report_at(byte, message);
        }
    }
}

/// Removes the first of `keys` that `config` has, and returns its value.
fn remove_first_of(keys: &[String], config: &mut Config) -> Option<At<String>> {
    keys.iter().find_map(|key| config.remove(key))
}

fn check_node(experiment: &Experiment, node: &ServerNode) -> Result<ServerConfig, SettingError> {
    experiment
        .simulated_server_config(node)
        .map_err(|error| SettingError {
            message: BadConfig::of_node(node, error.to_message()).to_message(),
            keys: server_keys(error),
        })
}

fn check_topic(config: &BTreeMap<String, String>, broker: BrokerConfigs<'_>) -> Result<(), SettingError> {
    if let Some(key) = config.keys().find(|key| TOPIC_KEYS.find(key).is_none()) {
        let message =
            message!("file-unknown-topic-setting", key).suggesting(key, TOPIC_KEYS.keys().map(|key| key.name));
        return Err(SettingError { message, keys: vec![key.clone()] });
    }
    check_topic_configs(config, broker)
        .map_err(|error| SettingError { message: error.to_message(), keys: server_keys(error) })
}

fn check_client(experiment: &Experiment, client: &Client) -> Result<(), SettingError> {
    let Err(error) = ClientConfig::read(experiment, client, &experiment.simulated_bootstrap()) else { return Ok(()) };
    let message = BadConfig::of_client(client, &error).to_message();
    let keys = match misplaced_group_key(client) {
        Some((key, _)) => vec![key.to_string()],
        None => client_keys(error),
    };
    Err(SettingError { message, keys })
}

/// The keys that may have caused an error of a node or a topic.
fn server_keys(error: config::ConfigError) -> Vec<String> {
    match error {
        config::ConfigError::Missing { key } => vec![key.to_string()],
        config::ConfigError::Invalid { key, .. } | config::ConfigError::Unknown { key, .. } => vec![key],
        config::ConfigError::Conflict(text) => possible_keys(&text),
        // Only a dynamic quorum is not supported.
        config::ConfigError::NotYet(_) => vec!["controller.quorum.bootstrap.servers".to_string()],
    }
}

fn client_keys(error: client::ConfigError) -> Vec<String> {
    match error {
        client::ConfigError::UnknownKey { key, .. } => vec![key],
        client::ConfigError::NotServed { key, .. } => vec![key.to_string()],
        client::ConfigError::Thrown(thrown) => thrown
            .chain()
            .flat_map(|cause| possible_keys(&cause.to_string()))
            .collect(),
    }
}

/// Splits an error's English text into words, any of which may be the key that caused it. Kafka's exceptions name the
/// key only in their text.
fn possible_keys(text: &str) -> Vec<String> {
    let words = text.split(|c: char| c.is_whitespace() || "`'\",:;()=".contains(c));
    words.map(|word| word.trim_end_matches('.').to_string()).collect()
}
