//! Validates dynamic broker config changes (`DynamicBrokerConfig`, KIP-226).

use super::broker::{BrokerConfigs, base_name};
use super::key::{BROKER_KEYS, Key, QUOTA_KEYS, Type};
use super::typed::{BrokerKey, broker_key};
use super::value::{self, ConfigError, invalid};
use crate::basics::ordered::BTreeMap;

/// Thread pool sizes. One change may at most double or halve them.
const THREAD_POOLS: [&str; 9] = [
    "background.threads",
    "num.io.threads",
    "num.network.threads",
    "num.recovery.threads.per.data.dir",
    "num.replica.fetchers",
    "remote.log.manager.copier.thread.pool.size",
    "remote.log.manager.expiration.thread.pool.size",
    "remote.log.manager.follower.thread.pool.size",
    "remote.log.reader.threads",
];

/// Validates the complete proposed set of per-broker or cluster-wide dynamic configs. The checks, their order and their
/// messages are Kafka's.
pub(crate) fn check_broker_change(
    proposed: &BTreeMap<String, String>,
    is_per_broker: bool,
    current: BrokerConfigs<'_>,
) -> Result<(), ConfigError> {
    reject_keys(proposed, "Cannot update these configs dynamically", &|name| {
        known_key(name).is_some_and(|key| !key.is_dynamic())
    })?;
    reject_keys(
        proposed,
        "These security configs can be dynamically updated only per-listener using the listener prefix",
        &|name| known_key(name).is_some_and(|key| key.is_per_listener()),
    )?;
    check_values(proposed)?;
    if !is_per_broker {
        reject_keys(
            proposed,
            "Cannot update these configs at default cluster level, broker id must be specified",
            &|name| known_base_key(name).is_some_and(|key| key.is_per_broker()),
        )?;
    }

    let changed = if is_per_broker {
        BrokerConfigs { node: Some(proposed), ..current }
    } else {
        BrokerConfigs { cluster: Some(proposed), ..current }
    };
    check_requirements(changed)?;
    check_reconfiguration(current, changed).map_err(|error| {
        // Kafka passes its message as the key and the underlying exception as the value, hence the odd wording.
        ConfigError::Conflict(format!(
            "Invalid value org.apache.kafka.common.config.ConfigException: {error} for configuration Invalid dynamic \
             configuration"
        ))
    })
}

fn known_key(name: &str) -> Option<Key> {
    QUOTA_KEYS.find(name).or_else(|| BROKER_KEYS.find(name))
}

/// The definition of a key whose name may have a listener prefix.
fn known_base_key(name: &str) -> Option<Key> {
    known_key(base_name(name).unwrap_or(name))
}

/// Fails with `why` and the names of the rejected keys, if there are any.
fn reject_keys(
    proposed: &BTreeMap<String, String>,
    why: &str,
    is_rejected: &dyn Fn(&str) -> bool,
) -> Result<(), ConfigError> {
    let names: Vec<&str> = proposed
        .keys()
        .map(String::as_str)
        .filter(|name| is_rejected(name))
        .collect();
    if names.is_empty() {
        return Ok(());
    }
    Err(ConfigError::Conflict(format!("{why}: [{}]", names.join(", "))))
}

/// Validates the value of each known dynamic key.
fn check_values(proposed: &BTreeMap<String, String>) -> Result<(), ConfigError> {
    for (name, value) in proposed {
        let Some(key) = known_base_key(name).filter(Key::is_dynamic) else { continue };
        let parsed = value::check(&key, value)?;

        // Plugins are not supported, so only the default class is accepted.
        if key.kind == Type::Class && key.default != Some(parsed.as_str()) {
            return Err(invalid(key.name, parsed.as_str(), format!("Class {parsed} could not be found.")));
        }
    }
    Ok(())
}

/// The checks of `KafkaConfig.validateValues` that involve dynamic configs.
fn check_requirements(changed: BrokerConfigs<'_>) -> Result<(), ConfigError> {
    let failed = |why: String| Err(ConfigError::Conflict(format!("requirement failed: {why}")));

    let roll_ms = changed.get(broker_key!("log.roll.ms" as Option<i64>));
    if roll_ms.is_some_and(|ms| ms < 1) {
        return failed("log.roll.ms must be greater than or equal to 1".to_string());
    }
    let jitter_ms = changed.get(broker_key!("log.roll.jitter.ms" as Option<i64>));
    if jitter_ms.is_some_and(|ms| ms < 0) {
        return failed("log.roll.jitter.ms must be greater than or equal to 0".to_string());
    }
    if changed.get(broker_key!("log.retention.ms" as Option<i64>)) == Some(0) {
        return failed("log.retention.ms must be unlimited (-1) or, greater than or equal to 1".to_string());
    }

    changed.check_connections_per_ip()?;

    let cordoned = changed.get(broker_key!("cordoned.log.dirs" as Vec<String>));
    let is_known = |dir: &str| dir == "*" || changed.server.log_dirs.iter().any(|log_dir| log_dir == dir);
    let missing: Vec<String> = cordoned.into_iter().filter(|dir| !is_known(dir)).collect();
    if !missing.is_empty() {
        return failed(format!(
            "All entries in cordoned.log.dirs must be present in log.dirs or log.dir. Missing entries : {}",
            missing.join(", ")
        ));
    }
    Ok(())
}

impl BrokerConfigs<'_> {
    /// Rejects a configuration under which nobody could connect.
    pub(crate) fn check_connections_per_ip(&self) -> Result<(), ConfigError> {
        let has_overrides = self
            .value("max.connections.per.ip.overrides")
            .is_some_and(|value| !value.is_empty());
        if self.number("max.connections.per.ip") == 0 && !has_overrides {
            return Err(ConfigError::Conflict(
                "requirement failed: max.connections.per.ip can be set to zero only if \
                 max.connections.per.ip.overrides property is set."
                    .to_string(),
            ));
        }
        Ok(())
    }
}

/// The checks that Kafka's reconfigurable components run before they apply new values.
fn check_reconfiguration(current: BrokerConfigs<'_>, changed: BrokerConfigs<'_>) -> Result<(), ConfigError> {
    let conflict = |text: String| Err(ConfigError::Conflict(text));
    for name in THREAD_POOLS {
        let old = current.number(name);
        let new = changed.number(name);
        let failed = format!("Dynamic thread count update validation failed for {name}={new}");
        if new < old / 2 {
            return conflict(format!("{failed}, value should be at least half the current value {old}"));
        }
        if new > old * 2 {
            return conflict(format!("{failed}, value should not be greater than double the current value {old}"));
        }
    }

    let old = current.get(broker_key!("log.cleaner.threads" as i64));
    let new = changed.get(broker_key!("log.cleaner.threads" as i64));
    if new < 1 {
        return conflict("Log cleaner threads should be at least 1".to_string());
    }
    if new < old / 2 {
        return conflict(format!("Log cleaner threads cannot be reduced to less than half the current value {old}"));
    }
    if new > old * 2 {
        return conflict(format!(
            "Log cleaner threads cannot be increased to more than double the current value {old}"
        ));
    }

    check_local_retention(
        changed,
        broker_key!("log.local.retention.ms" as i64),
        broker_key!("log.retention.ms" as Option<i64>),
    )?;
    check_local_retention(
        changed,
        broker_key!("log.local.retention.bytes" as i64),
        broker_key!("log.retention.bytes" as Option<i64>),
    )
}

/// Checks that a local retention limit does not exceed the total one.
fn check_local_retention(
    changed: BrokerConfigs<'_>,
    local_key: BrokerKey<i64>,
    total_key: BrokerKey<Option<i64>>,
) -> Result<(), ConfigError> {
    const UNLIMITED: i64 = -1;
    const SAME_AS_TOTAL: i64 = -2;

    let local = changed.get(local_key);
    let total = changed.get(total_key).unwrap_or(UNLIMITED);
    if total == UNLIMITED || local == SAME_AS_TOTAL {
        return Ok(());
    }

    let total_name = total_key.name();
    if local == UNLIMITED {
        let why = format!("Value must not be -1 as {total_name} value is set as {total}.");
        return Err(invalid(local_key.name(), "-1", why));
    }
    if local > total {
        let why = format!("Value must not be more than {total_name} property value: {total}");
        return Err(invalid(local_key.name(), local.to_string(), why));
    }
    Ok(())
}
