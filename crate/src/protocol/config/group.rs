//! Group configs, which override the broker's `group.*` keys (`org.apache.kafka.coordinator.group.GroupConfig`).

use super::broker::BrokerConfigs;
use super::key::{BROKER_KEYS, GROUP_KEYS, Key};
use super::typed::{Group, TypedKey, Value};
use super::value::{self, ConfigError};
use crate::basics::ordered::BTreeMap;

/// A group's own configuration over the broker's defaults.
#[derive(Debug, Clone, Copy)]
pub(crate) struct GroupConfigs<'a> {
    pub group: Option<&'a BTreeMap<String, String>>,
    pub broker: BrokerConfigs<'a>,
}

impl GroupConfigs<'_> {
    /// The effective value of a key.
    pub(crate) fn get<T: Value>(&self, key: TypedKey<Group, T>) -> T {
        let value = match self.bounded_override(key.name()) {
            Some(number) => Some(number),
            None => group_value(&key.key, self.group, self.broker).0,
        };
        key.parse(value.as_deref())
    }

    /// The number that the group sets for a key, clamped to the broker's minimum and maximum, which may have changed
    /// since it was set (KIP-1240). `None` if the group sets no number, or if the key has no such bounds.
    fn bounded_override(&self, name: &str) -> Option<String> {
        let number: i64 = self.group?.get(name)?.trim().parse().ok()?;
        let (min_key, max_key) = bounds_of(name);
        let max = bound(self.broker, &max_key)?;
        let min = bound(self.broker, &min_key)?;
        Some(number.min(max).max(min).to_string())
    }
}

/// The broker key that supplies a group key's default, if any.
fn broker_name(name: &str) -> Option<&'static str> {
    BROKER_KEYS.find(&format!("group.{name}")).map(|key| key.name)
}

/// The effective value of a group key, and the broker key that supplies its default.
pub(crate) fn group_value(
    key: &Key,
    overrides: Option<&BTreeMap<String, String>>,
    broker: BrokerConfigs<'_>,
) -> (Option<String>, Option<&'static str>) {
    let broker_name = broker_name(key.name);
    let overridden = overrides
        .and_then(|overrides| overrides.get(key.name))
        .map(String::as_str);
    let value = overridden
        .or_else(|| broker_name.and_then(|name| broker.value(name)))
        .or(key.default);
    (value.map(str::to_string), broker_name)
}

/// Validates a group's configs: names, values, and the bounds set by the broker.
pub(crate) fn check_group_configs(
    overrides: &BTreeMap<String, String>,
    broker: BrokerConfigs<'_>,
) -> Result<(), ConfigError> {
    let conflict = |text: String| Err(ConfigError::Conflict(text));
    if let Some(name) = overrides.keys().find(|name| GROUP_KEYS.find(name).is_none()) {
        return conflict(format!("Unknown group config name: {name}"));
    }
    value::check_all(GROUP_KEYS, overrides)?;

    let number = |key: &Key| -> i64 {
        let (value, _) = group_value(key, Some(overrides), broker);
        value.and_then(|value| value.trim().parse().ok()).unwrap_or_default()
    };
    for key in GROUP_KEYS.keys() {
        // The broker's default assignment interval may be outside the bounds that apply to group overrides.
        if key.name.ends_with("assignment.interval.ms") && !overrides.contains_key(key.name) {
            continue;
        }

        let (min_key, max_key) = bounds_of(key.name);
        if bound(broker, &min_key).is_some_and(|min| number(&key) < min) {
            return conflict(format!("{} must be greater than or equal to {min_key}", key.name));
        }
        if bound(broker, &max_key).is_some_and(|max| number(&key) > max) {
            return conflict(format!("{} must be less than or equal to {max_key}", key.name));
        }
    }

    for kind in ["consumer", "share", "streams"] {
        let session = format!("{kind}.session.timeout.ms");
        let heartbeat = format!("{kind}.heartbeat.interval.ms");
        let number_of = |name: &str| GROUP_KEYS.find(name).map(|key| number(&key));
        if number_of(&session) <= number_of(&heartbeat) {
            return conflict(format!("{session} must be greater than {heartbeat}"));
        }
    }
    Ok(())
}

/// The value of a broker key that bounds a group key, if Kafka has such a key.
fn bound(broker: BrokerConfigs<'_>, name: &str) -> Option<i64> {
    BROKER_KEYS.find(name).is_some().then(|| broker.number(name))
}

/// The names of the broker keys that bound a group key. For `consumer.session.timeout.ms` they are
/// `group.consumer.min.session.timeout.ms` and `group.consumer.max.session.timeout.ms`. Such keys may not exist.
fn bounds_of(name: &str) -> (String, String) {
    let (kind, setting) = name.split_once('.').unwrap_or((name, ""));
    // The bound of `streams.num.standby.replicas` lacks the `num`: it is `group.streams.max.standby.replicas`.
    let setting = if setting == "num.standby.replicas" { "standby.replicas" } else { setting };
    (format!("group.{kind}.min.{setting}"), format!("group.{kind}.max.{setting}"))
}
