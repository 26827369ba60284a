//! Checks that an external cluster has the configuration and the features that an experiment gives its nodes. With
//! another value, the run would be a different experiment.

use super::RunModeError;
use crate::basics::message::{Message, message};
use crate::native::client::with_admin;
use crate::native::probe;
use crate::native::shell::Routes;
use crate::protocol::config::{BROKER_KEYS, described_value};
use crate::protocol::node::{AdminCommand, Command, ConfigEntry, ConfigResource, Reply};
use crate::simulator::experiment::Experiment;

const RESPONSE_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(10);

/// Compares the keys of each broker that the experiment configures.
pub(crate) async fn compare_keys(experiment: &Experiment, bootstrap: &str) -> Result<(), RunModeError> {
    for node in experiment.brokers().filter(|node| !node.config.is_empty()) {
        let found = configs_of(node.id, bootstrap).await?;
        for (key, wanted) in &node.config {
            compare(node.id, key, wanted, &found)?;
        }
    }
    Ok(())
}

/// Compares the cluster's feature levels with those that the experiment sets.
pub(crate) async fn compare_features(experiment: &Experiment, bootstrap: &str) -> Result<(), RunModeError> {
    let wanted = &experiment.cluster.features;
    if wanted.is_empty() {
        return Ok(());
    }

    let found = probe::features(bootstrap).await;
    let found =
        found.map_err(|error| RunModeError::failed(message!("run-mode-cannot-read-features", bootstrap), error))?;
    for (feature, wanted) in wanted {
        let has = found.get(feature).copied().unwrap_or(0);
        if has != *wanted {
            return Err(RunModeError::CannotDo(message!("run-mode-other-feature", feature, wanted, has)));
        }
    }
    Ok(())
}

fn compare(node: i32, key: &str, wanted: &str, found: &[ConfigEntry]) -> Result<(), RunModeError> {
    let known = BROKER_KEYS.find(key);
    // Both values are compared in the form in which DescribeConfigs reports them.
    let as_shown = |value: &str| {
        known
            .as_ref()
            .map_or_else(|| value.to_owned(), |key| described_value(key, value))
    };
    let wanted = as_shown(wanted);

    let difference = match found.iter().find(|entry| entry.name == key) {
        None => message!("run-mode-unknown-key", key, wanted, node),
        // The broker does not reveal a sensitive value.
        Some(entry) if entry.is_sensitive => return Ok(()),
        Some(ConfigEntry { value: Some(value), .. }) if as_shown(value) == wanted => return Ok(()),
        Some(ConfigEntry { value: Some(value), .. }) => message!("run-mode-other-value", key, wanted, node, value),
        Some(ConfigEntry { value: None, .. }) => message!("run-mode-unset-key", key, wanted, node),
    };
    Err(RunModeError::CannotDo(difference))
}

/// The configuration that is in force on a broker.
async fn configs_of(node: i32, bootstrap: &str) -> Result<Vec<ConfigEntry>, RunModeError> {
    let describe = Command::Admin(AdminCommand::DescribeConfigs { resource: ConfigResource::Broker(node) });
    let entries = with_admin(bootstrap.to_owned(), Routes::default(), move |mut admin| {
        let result = match admin.call(describe, RESPONSE_TIMEOUT) {
            Some(Reply::Configs(entries)) => Ok(entries),
            Some(Reply::Failed(exception)) => Err(Message::verbatim(exception)),
            _ => Err(message!("probe-no-response", seconds = 10)),
        };
        Ok(result)
    });

    // The outer error is a failure to run the admin client, and the inner one a failure of its call.
    let entries = entries.await.map_err(Message::verbatim).flatten();
    entries.map_err(|why| RunModeError::failed(message!("run-mode-cannot-read-config", node), why))
}
