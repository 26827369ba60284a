//! A setting that the reader has changed from the start of the run, such as `min.insync.replicas=2` on a topic, and how
//! it is written into the experiment before that runs.

use crate::basics::message::{Argument, message};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::check_partition_count;
use crate::presentation::history::action::Target;
use crate::protocol::config::{BrokerConfigs, check_topic_configs};
use crate::simulator::experiment::{BadConfig, Experiment, Role};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct InitialSetting {
    pub target: Target,
    pub key: String,
    pub value: String,
}

impl InitialSetting {
    /// The value that the experiment itself gives to this setting's key.
    pub(super) fn declared_value<'a>(&self, experiment: &'a Experiment) -> Option<&'a String> {
        target_config(experiment, &self.target)?.get(&self.key)
    }

    pub(super) fn apply_to(&self, experiment: &mut Experiment) -> Result<(), BadConfig> {
        let InitialSetting { target, key, value } = self;
        if matches!(target, Target::Brokers | Target::Node { .. }) {
            check_partition_count(key, value).map_err(|why| BadConfig { of: message!("setting-of-brokers"), why })?;
        }

        // A Java program sets its client's keys in code, so the reader's value must override what the code sets.
        if let Target::Client { name } = target
            && let Some(java) = experiment.java_program_of_client_mut(name)
        {
            java.fixed.insert(key.clone(), value.clone());
            return Ok(());
        }

        for config in target_configs_mut(experiment, target)? {
            config.insert(key.clone(), value.clone());
        }
        Ok(())
    }

    /// If the target is a topic, checks all of its keys, as the controller will when it creates the topic.
    pub(super) fn check_topic(&self, experiment: &Experiment) -> Result<(), BadConfig> {
        let Target::Topic { name } = &self.target else { return Ok(()) };
        let Some(topic) = experiment.topics.iter().find(|topic| topic.name == *name) else { return Ok(()) };
        let Some(node) = experiment.cluster.nodes.first() else { return Ok(()) };

        let server = experiment.simulated_server(node)?;
        check_topic_configs(&topic.config, BrokerConfigs { node: None, cluster: None, server: server.config() })
            .map_err(|error| BadConfig::new(name, error.to_message()))
    }
}

/// The settings of a target. For `Target::Brokers`, they are those of the first broker.
pub(super) fn target_config<'a>(experiment: &'a Experiment, target: &Target) -> Option<&'a BTreeMap<String, String>> {
    Some(match target {
        Target::Client { name } => &experiment.client(name)?.config,
        Target::Topic { name } => &experiment.topics.iter().find(|topic| topic.name == *name)?.config,
        Target::Brokers => {
            let mut nodes = experiment.cluster.nodes.iter();
            &nodes.find(|node| node.roles.contains(&Role::Broker))?.config
        }
        Target::Node { id } => &experiment.cluster.nodes.iter().find(|node| node.id == *id)?.config,
    })
}

/// The settings that a change of this target applies to. For `Target::Brokers`, they are those of every node.
fn target_configs_mut<'a>(
    experiment: &'a mut Experiment,
    target: &Target,
) -> Result<Vec<&'a mut BTreeMap<String, String>>, BadConfig> {
    Ok(match target {
        Target::Client { name } => {
            let client = experiment.clients.iter_mut().find(|client| client.name == *name);
            let client = client.ok_or_else(|| BadConfig::new(name, message!("control-unknown-client")))?;
            vec![&mut client.config]
        }
        Target::Topic { name } => {
            let topic = experiment.topics.iter_mut().find(|topic| topic.name == *name);
            let topic = topic.ok_or_else(|| BadConfig::new(name, message!("setting-unknown-topic")))?;
            vec![&mut topic.config]
        }
        Target::Brokers => experiment
            .cluster
            .nodes
            .iter_mut()
            .map(|node| &mut node.config)
            .collect(),
        Target::Node { id } => {
            let node = experiment.cluster.nodes.iter_mut().find(|node| node.id == *id);
            let unknown = || BadConfig { of: message!("file-node", id), why: message!("setting-unknown-node") };
            vec![&mut node.ok_or_else(unknown)?.config]
        }
    })
}
