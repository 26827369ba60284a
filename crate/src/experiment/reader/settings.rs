//! Checks all Kafka settings in a file, and reports each error at its key.

use super::section::{Config, without_positions};
use super::source::{At, Source};
use crate::config::is_small_segment;
use crate::config::{BrokerConfigs, ServerConfig, TOPIC_KEYS, check_topic_configs};
use crate::experiment::config::misplaced_group_key;
use crate::experiment::{Client, ClientConfig, Experiment, InvalidConfig, Role, ServerNode};
use crate::message::{Argument, Localized, Message, message};
use crate::ordered::{BTreeMap, BTreeSet};
use crate::{client, config};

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
    pub fn check(&self, source: Source<'_>, experiment: &Experiment) {
        let mut checker = Checker { source, reported: BTreeSet::new() };
        let nodes = &experiment.cluster.nodes;
        let is_controller = |node: &ServerNode| node.roles.contains(&Role::Controller);

        // Topics are checked against the configuration of the first valid controller.
        let mut controller = None;
        // A cluster without a controller has been reported already. Its nodes are not checked.
        if nodes.iter().any(is_controller) {
            for (node, config) in nodes.iter().zip(&self.nodes) {
                let server =
                    checker.check(config, |config| check_node(experiment, &ServerNode { config, ..node.clone() }));
                if controller.is_none() && is_controller(node) {
                    controller = server;
                }
            }
        }

        if let Some(server) = &controller {
            let broker = BrokerConfigs { node: None, cluster: None, server };
            for config in &self.topics {
                checker.check(config, |config| check_topic(&config, broker));
            }
        }

        // A Java program's clients check their own settings when they are created, as in Kafka.
        let clients = experiment.clients.iter().zip(&self.clients);
        for (client, config) in clients.filter(|(client, _)| !experiment.is_created_by_program(&client.name)) {
            checker.check(config, |config| check_client(experiment, &Client { config, ..client.clone() }));
        }
    }
}

struct Checker<'a> {
    source: Source<'a>,
    /// The positions of the errors so far. Nodes share the keys of `[cluster]`; an error in one is reported once.
    reported: BTreeSet<usize>,
}

impl Checker<'_> {
    /// Runs `check` on the settings. After an error, it reports the error at its key, removes that key, and runs
    /// `check` again, to find further errors. Returns the first successful result, if there is one.
    fn check<T>(
        &mut self,
        config: &At<Config>,
        check: impl Fn(BTreeMap<String, String>) -> Result<T, SettingError>,
    ) -> Option<T> {
        let mut remaining = config.value.clone();
        while !self.source.is_full() {
            let error = match check(without_positions(&remaining)) {
                Ok(value) => return Some(value),
                Err(error) => error,
            };

            let setting = error.keys.iter().find_map(|key| remaining.remove(key));
            let byte = setting.as_ref().map_or(config.byte, |setting| setting.byte);
            let is_first_report = self.reported.insert(byte);
            if is_first_report {
                let mut message = error.message;
                // For a segment size below Kafka's minimum, the message adds the setting that allows that size.
                if let (Some(key), Some(setting)) = (error.keys.first(), &setting)
                    && is_small_segment(key, &setting.value)
                {
                    message = message!("file-small-segments", message, value = setting.value);
                }
                self.source.report_at(byte, message);
            }
            // If no key was removed, the next check would find the same error.
            if setting.is_none() {
                break;
            }
        }
        None
    }
}

fn check_node(experiment: &Experiment, node: &ServerNode) -> Result<ServerConfig, SettingError> {
    experiment
        .simulated_server_config(node)
        .map_err(|Localized { error, message }| SettingError {
            message: InvalidConfig::of_node(node, message).to_message(),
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
    let message = InvalidConfig::of_client(client, &error).to_message();
    let keys = match misplaced_group_key(client) {
        Some((key, _)) => vec![key.to_string()],
        None => client_keys(error),
    };
    Err(SettingError { message, keys })
}

fn server_keys(error: config::ConfigError) -> Vec<String> {
    match error {
        config::ConfigError::Missing { key } => vec![key.to_string()],
        config::ConfigError::Invalid { key, .. } | config::ConfigError::Unknown { key, .. } => vec![key],
        config::ConfigError::Conflict(text) => possible_keys(&text),
        // Only dynamic quorums cause it, and the released variant has no field for a key.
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
