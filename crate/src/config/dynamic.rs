//! Validates dynamic broker config changes (`DynamicBrokerConfig`, KIP-226).

use super::broker::{BrokerConfigs, base_name};
use super::key::{BROKER_KEYS, Key, QUOTA_KEYS, Type};
use super::typed::{BrokerKey, broker_key};
use super::value::{self, ConfigError, invalid};
use crate::ordered::BTreeMap;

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
pub fn check_broker_change(
    proposed: &BTreeMap<String, String>,
    is_per_broker: bool,
    current: BrokerConfigs<'_>,
) -> Result<(), ConfigError> {
    let known = |name: &str| QUOTA_KEYS.find(name).or_else(|| BROKER_KEYS.find(name));
    let reject = |why: &str, bad: &dyn Fn(&str) -> bool| {
        let names: Vec<&str> = proposed.keys().map(String::as_str).filter(|name| bad(name)).collect();
        match names.as_slice() {
            [] => Ok(()),
            _ => Err(ConfigError::Conflict(format!("{why}: [{}]", names.join(", ")))),
        }
    };
    reject("Cannot update these configs dynamically", &|name| known(name).is_some_and(|key| !key.is_dynamic()))?;
    reject("These security configs can be dynamically updated only per-listener using the listener prefix", &|name| {
        known(name).is_some_and(|key| key.is_per_listener())
    })?;
    for (name, value) in proposed {
        if let Some(key) = known(base_name(name).unwrap_or(name)).filter(Key::is_dynamic) {
            let parsed = value::check(&key, value)?;
            // Plugins are not supported, so only the default class is accepted.
            if key.kind == Type::Class && key.default != Some(parsed.as_str()) {
                return Err(invalid(key.name, parsed.as_str(), format!("Class {parsed} could not be found.")));
            }
        }
    }
    if !is_per_broker {
        reject("Cannot update these configs at default cluster level, broker id must be specified", &|name| {
            known(base_name(name).unwrap_or(name)).is_some_and(|key| key.is_per_broker())
        })?;
    }
    let changed = match is_per_broker {
        true => BrokerConfigs { node: Some(proposed), ..current },
        false => BrokerConfigs { cluster: Some(proposed), ..current },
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

/// The checks of `KafkaConfig.validateValues` that involve dynamic configs.
fn check_requirements(changed: BrokerConfigs<'_>) -> Result<(), ConfigError> {
    let failed = |why: String| Err(ConfigError::Conflict(format!("requirement failed: {why}")));
    if changed
        .get(broker_key!("log.roll.ms" as Option<i64>))
        .is_some_and(|ms| ms < 1)
    {
        return failed("log.roll.ms must be greater than or equal to 1".to_string());
    }
    if changed
        .get(broker_key!("log.roll.jitter.ms" as Option<i64>))
        .is_some_and(|ms| ms < 0)
    {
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

fn check_local_retention(
    changed: BrokerConfigs<'_>,
    local: BrokerKey<i64>,
    total: BrokerKey<Option<i64>>,
) -> Result<(), ConfigError> {
    let kept = changed.get(local);
    let all = changed.get(total).unwrap_or(-1);
    let local = local.name();
    let total = total.name();
    if all == -1 || kept == -2 {
        return Ok(());
    }
    if kept == -1 {
        return Err(invalid(local, "-1", format!("Value must not be -1 as {total} value is set as {all}.")));
    }
    if kept > all {
        let why = format!("Value must not be more than {total} property value: {all}");
        return Err(invalid(local, kept.to_string(), why));
    }
    Ok(())
}
