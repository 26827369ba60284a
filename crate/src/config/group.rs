//! Group configs, which override the broker's `group.*` keys (`org.apache.kafka.coordinator.group.GroupConfig`).

use super::broker::BrokerConfigs;
use super::key::{BROKER_KEYS, GROUP_KEYS, Key};
use super::typed::{Group, TypedKey, Value};
use super::value::{self, ConfigError};
use crate::ordered::BTreeMap;

/// A group's own configuration over the broker's defaults.
#[derive(Debug, Clone, Copy)]
pub(crate) struct GroupConfigs<'a> {
    pub group: Option<&'a BTreeMap<String, String>>,
    pub broker: BrokerConfigs<'a>,
}

impl GroupConfigs<'_> {
    /// The effective value of a key.
    pub fn get<T: Value>(&self, key: TypedKey<Group, T>) -> T {
        key.parse(
            self.own_number(key.name())
                .or_else(|| group_value(&key.key, self.group, self.broker).0)
                .as_deref(),
        )
    }

    /// The group's own number within the broker's bounds, which may have changed since it was set (KIP-1240).
    fn own_number(&self, name: &str) -> Option<String> {
        let own: i64 = self.group?.get(name)?.trim().parse().ok()?;
        let (lowest, highest) = bounds_of(name);
        let bound = |name: &str| BROKER_KEYS.find(name).map(|_| self.broker.number(name));
        Some(own.min(bound(&highest)?).max(bound(&lowest)?).to_string())
    }
}

/// The broker key that supplies a group key's default, if any.
fn broker_name(name: &str) -> Option<&'static str> {
    BROKER_KEYS.find(&format!("group.{name}")).map(|key| key.name)
}

/// The effective value of a group key, and the broker key that supplies its default.
pub fn group_value(
    key: &Key,
    own: Option<&BTreeMap<String, String>>,
    broker: BrokerConfigs<'_>,
) -> (Option<String>, Option<&'static str>) {
    let broker_name = broker_name(key.name);
    let own = own.and_then(|own| own.get(key.name)).map(String::as_str);
    let value = own
        .or_else(|| broker_name.and_then(|name| broker.value(name)))
        .or(key.default);
    (value.map(str::to_string), broker_name)
}

/// Validates a group's configs: names, values, and the bounds set by the broker.
pub fn check_group_configs(own: &BTreeMap<String, String>, broker: BrokerConfigs<'_>) -> Result<(), ConfigError> {
    let conflict = |text: String| Err(ConfigError::Conflict(text));
    if let Some(name) = own.keys().find(|name| GROUP_KEYS.find(name).is_none()) {
        return conflict(format!("Unknown group config name: {name}"));
    }
    value::check_all(GROUP_KEYS, own)?;
    let number = |key: &Key| -> i64 {
        group_value(key, Some(own), broker)
            .0
            .and_then(|value| value.trim().parse().ok())
            .unwrap_or_default()
    };
    for key in GROUP_KEYS.keys() {
        // The broker's default assignment interval may be outside the bounds that apply to group overrides.
        if key.name.ends_with("assignment.interval.ms") && !own.contains_key(key.name) {
            continue;
        }
        let (lowest, highest) = bounds_of(key.name);
        let bound = |name: &str| BROKER_KEYS.find(name).map(|_| broker.number(name));
        if bound(&lowest).is_some_and(|bound| number(&key) < bound) {
            return conflict(format!("{} must be greater than or equal to {lowest}", key.name));
        }
        if bound(&highest).is_some_and(|bound| number(&key) > bound) {
            return conflict(format!("{} must be less than or equal to {highest}", key.name));
        }
    }
    for kind in ["consumer", "share", "streams"] {
        let session = format!("{kind}.session.timeout.ms");
        let heartbeat = format!("{kind}.heartbeat.interval.ms");
        let of = |name: &str| GROUP_KEYS.find(name).map(|key| number(&key));
        if of(&session) <= of(&heartbeat) {
            return conflict(format!("{session} must be greater than {heartbeat}"));
        }
    }
    Ok(())
}

/// The names of the broker keys that bound a group key: `group.KIND.min.REST` and `group.KIND.max.REST`. They may not
/// exist.
fn bounds_of(name: &str) -> (String, String) {
    let (kind, rest) = name.split_once('.').unwrap_or((name, ""));
    let rest = if rest == "num.standby.replicas" { "standby.replicas" } else { rest };
    (format!("group.{kind}.min.{rest}"), format!("group.{kind}.max.{rest}"))
}
