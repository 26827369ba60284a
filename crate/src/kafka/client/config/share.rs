//! A share consumer's configuration (Kafka's ShareConsumerConfig).

use super::{ConfigError, ConsumerConfig, GroupConfig, GroupProtocol, KnownKey};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Exception;

const ACKNOWLEDGEMENT_MODE: &str = "share.acknowledgement.mode";
const ACQUIRE_MODE: &str = "share.acquire.mode";

/// The consumer keys that Kafka rejects, in the order of its message.
const UNSUPPORTED: [&str; 10] = [
    "auto.offset.reset",
    "enable.auto.commit",
    "group.instance.id",
    "isolation.level",
    "partition.assignment.strategy",
    "interceptor.classes",
    "session.timeout.ms",
    "heartbeat.interval.ms",
    "group.protocol",
    "group.remote.assignor",
];

/// The consumer keys that Kafka accepts and does not use.
const UNUSED: [&str; 3] = ["auto.commit.interval.ms", "exclude.internal.topics", "max.partition.fetch.bytes"];

/// All settings of a share consumer.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct ShareConsumerConfig {
    /// The settings that a share consumer has in common with any consumer. They have a group.
    pub consumer: ConsumerConfig,
    /// `share.acknowledgement.mode=explicit`.
    pub is_explicit: bool,
    /// `share.acquire.mode=record_limit` (KIP-1206).
    pub is_record_limit: bool,
}

impl ShareConsumerConfig {
    /// Reads Kafka's keys. `bootstrap.servers` and `group.id` have no default.
    pub fn parse(given: &BTreeMap<String, String>) -> Result<ShareConsumerConfig, ConfigError> {
        let unsupported: Vec<&str> = UNSUPPORTED
            .into_iter()
            .filter(|key| given.contains_key(*key))
            .collect();
        if !unsupported.is_empty() {
            let keys = unsupported.join(", ");
            return Err(ConfigError::config(format!("{keys} cannot be set when using a share group.")));
        }

        let mut given = given.clone();
        let is_explicit = take_mode(&mut given, ACKNOWLEDGEMENT_MODE, ["implicit", "explicit"], str::eq)?;
        let is_record_limit =
            take_mode(&mut given, ACQUIRE_MODE, ["batch_optimized", "record_limit"], str::eq_ignore_ascii_case)?;
        // A blank group id gets the same error as a missing one, below.
        if given.get("group.id").is_some_and(|id| id.trim().is_empty()) {
            given.remove("group.id");
        }

        // A constructor's exception is wrapped again, so that it names the share consumer.
        let mut consumer = ConsumerConfig::parse(&given).map_err(|error| match error {
            ConfigError::Thrown(Exception { cause: Some(cause), .. }) => construction_error(*cause),
            error => error,
        })?;
        let Some(group) = consumer.group.take() else {
            let message = "You must provide a valid group.id in the consumer configuration.".to_owned();
            return Err(construction_error(Exception::new("InvalidGroupIdException", message)));
        };

        consumer
            .no_effect
            .extend(UNUSED.into_iter().filter(|key| given.contains_key(*key)));
        consumer.protocol = GroupProtocol::Share;
        consumer.group = Some(GroupConfig { protocol: GroupProtocol::Share, enable_auto_commit: false, ..group });
        Ok(ShareConsumerConfig { consumer, is_explicit, is_record_limit })
    }

    /// All keys that a share consumer accepts.
    pub fn known_keys() -> Vec<KnownKey> {
        let mut keys = ConsumerConfig::known_keys();
        keys.retain(|key| !UNSUPPORTED.contains(&key.name));
        for key in &mut keys {
            if [ACKNOWLEDGEMENT_MODE, ACQUIRE_MODE].contains(&key.name) {
                key.has_effect = true;
            } else if UNUSED.contains(&key.name) {
                key.has_effect = false;
            }
        }
        keys
    }
}

/// Removes a key that has two possible values, `default` and `other`. Returns whether its value is `other`.
fn take_mode(
    given: &mut BTreeMap<String, String>,
    key: &str,
    [default, other]: [&str; 2],
    equals: fn(&str, &str) -> bool,
) -> Result<bool, ConfigError> {
    let value = given.remove(key);
    let value = value.as_deref().map_or(default, str::trim);
    if equals(value, default) || equals(value, other) {
        return Ok(equals(value, other));
    }

    let why =
        format!("Invalid value `{value}` for configuration {key}. The value must either be '{default}' or '{other}'.");
    Err(ConfigError::invalid(key, value, &why))
}

fn construction_error(cause: Exception) -> ConfigError {
    let message = "Failed to construct Kafka share consumer".to_owned();
    ConfigError::Thrown(Exception::new("KafkaException", message).caused_by(cause))
}
