//! A broker's layered configuration, by precedence: dynamic per-broker, dynamic cluster-wide, static, and default
//! (KIP-226).
//!
//! The *synonyms* of a key are the keys that can give it its value, including itself. Most are one setting in several
//! units, such as `log.retention.ms` and `log.retention.hours`.

use super::ServerConfig;
use super::key::{BROKER_KEYS, QUOTA_KEYS};
use super::typed::{BrokerKey, Value};
use crate::basics::ordered::BTreeMap;

/// The source of a config value. The discriminants are those of `DescribeConfigsResponse.ConfigSource`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConfigSource {
    Topic = 1,
    Broker = 2,
    ClusterDefault = 3,
    StaticBroker = 4,
    Default = 5,
    Logger = 6,
    ClientMetrics = 7,
    Group = 8,
}

/// A candidate value for a key, with the name and source under which it is set.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Synonym {
    pub name: String,
    pub value: String,
    pub source: ConfigSource,
}

/// The layers of a broker's configuration.
#[derive(Debug, Clone, Copy)]
pub struct BrokerConfigs<'a> {
    /// The dynamic per-broker configs.
    pub node: Option<&'a BTreeMap<String, String>>,
    /// The cluster-wide dynamic defaults.
    pub cluster: Option<&'a BTreeMap<String, String>>,
    pub server: &'a ServerConfig,
}

/// Groups of keys that express one setting in different units, in order of precedence.
const UNIT_SYNONYMS: &[&[&str]] = &[
    &["log.roll.ms", "log.roll.hours"],
    &["log.roll.jitter.ms", "log.roll.jitter.hours"],
    &["log.retention.ms", "log.retention.minutes", "log.retention.hours"],
];

/// The group of [`UNIT_SYNONYMS`] that has this key.
fn unit_synonyms(name: &str) -> Option<&'static [&'static str]> {
    UNIT_SYNONYMS.iter().copied().find(|names| names.contains(&name))
}

/// The keys that can give `name` its value, in order of precedence (`DynamicBrokerConfig.brokerConfigSynonyms`).
fn synonym_names(name: &str) -> Vec<&str> {
    if name == "log.flush.interval.ms" {
        return vec![name, "log.flush.scheduler.interval.ms"];
    }
    match unit_synonyms(name) {
        Some(names) => names.to_vec(),
        // A listener-prefixed key falls back to the key without the prefix.
        None => std::iter::once(name).chain(base_name(name)).collect(),
    }
}

/// Strips the prefix from `listener.name.NAME.KEY`.
pub(super) fn base_name(name: &str) -> Option<&str> {
    Some(name.strip_prefix("listener.name.")?.split_once('.')?.1)
}

impl<'a> BrokerConfigs<'a> {
    /// The value to which a key is set in one layer, if it is set there.
    pub(super) fn set(&self, source: ConfigSource, name: &str) -> Option<&'a str> {
        let in_layer = |layer: Option<&'a BTreeMap<String, String>>| layer?.get(name).map(String::as_str);
        match source {
            ConfigSource::Broker => in_layer(self.node),
            ConfigSource::ClusterDefault => in_layer(self.cluster),
            ConfigSource::StaticBroker => self.server.given(name),
            ConfigSource::Default => BROKER_KEYS.find(name)?.default,
            _ => None,
        }
    }

    /// All candidate values for a key, in order of precedence (`ConfigHelper.configSynonyms`).
    ///
    /// The list starts with the first value under the key's own name; values of synonyms that come before it are
    /// omitted. Kafka does this so as not to show a listener's value as a global one. As a side effect, the list for an
    /// unset `log.retention.ms` is empty, even if `log.retention.hours` is set.
    pub fn synonyms(&self, name: &str) -> Vec<Synonym> {
        const LAYERS: [ConfigSource; 4] =
            [ConfigSource::Broker, ConfigSource::ClusterDefault, ConfigSource::StaticBroker, ConfigSource::Default];

        let names = synonym_names(name);
        let mut candidates = Vec::new();
        for source in LAYERS {
            for synonym in &names {
                if let Some(value) = self.set(source, synonym) {
                    candidates.push(Synonym { name: (*synonym).to_string(), value: value.to_string(), source });
                }
            }
        }
        candidates
            .into_iter()
            .skip_while(|candidate| candidate.name != name)
            .collect()
    }

    /// The effective value, unparsed. `None` if it is null.
    pub fn value(&self, name: &str) -> Option<&'a str> {
        self.explicit(name).or_else(|| self.set(ConfigSource::Default, name))
    }

    /// The effective value, unless it is the default.
    fn explicit(&self, name: &str) -> Option<&'a str> {
        let dynamic = |name: &str| {
            self.set(ConfigSource::Broker, name)
                .or(self.set(ConfigSource::ClusterDefault, name))
        };
        if let Some(value) = dynamic(name) {
            return Some(value);
        }

        // A dynamic value overrides the static values of all its synonyms. For example, a dynamic `log.retention.ms`
        // hides a static `log.retention.hours`.
        if unit_synonyms(name).is_some_and(|names| names.iter().any(|other| dynamic(other).is_some())) {
            return None;
        }

        self.set(ConfigSource::StaticBroker, name)
    }

    /// The effective value of a key, including dynamic changes.
    pub(crate) fn get<T: Value>(&self, key: BrokerKey<T>) -> T {
        key.parse(self.explicit(key.name()))
    }

    /// The effective value as a number. It is 0 if the value is null or no number.
    pub(super) fn number(&self, name: &str) -> i64 {
        self.value(name)
            .and_then(|value| value.trim().parse().ok())
            .unwrap_or_default()
    }

    /// The dynamically set keys that are either unknown (in Kafka, meant for plugins) or dynamic-only quota keys.
    pub fn set_beside_the_known(&self) -> impl Iterator<Item = &'a str> {
        let names = [self.node, self.cluster]
            .into_iter()
            .flatten()
            .flat_map(|layer| layer.keys());
        names
            .map(String::as_str)
            .filter(|name| BROKER_KEYS.find(name).is_none() || QUOTA_KEYS.find(name).is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::node::Address;

    #[test]
    fn dynamic_config_overrides_static_synonyms() {
        let address = Address { host: "127.0.0.1".to_string(), port: 9092 };
        let mut properties = ServerConfig::standalone_properties(1, &address);
        properties.insert("log.retention.hours".to_string(), "72".to_string());
        let server = ServerConfig::from_properties(&properties).expect("valid");

        let before = BrokerConfigs { node: None, cluster: None, server: &server };
        assert_eq!(before.value("log.retention.hours"), Some("72"));
        assert_eq!(before.synonyms("log.retention.ms"), []);

        let node = BTreeMap::from([("log.retention.ms".to_string(), "5".to_string())]);
        let after = BrokerConfigs { node: Some(&node), cluster: None, server: &server };
        assert_eq!((after.value("log.retention.ms"), after.value("log.retention.hours")), (Some("5"), Some("168")));

        let sources: Vec<ConfigSource> = after
            .synonyms("log.retention.ms")
            .into_iter()
            .map(|synonym| synonym.source)
            .collect();
        assert_eq!(sources, [ConfigSource::Broker, ConfigSource::StaticBroker, ConfigSource::Default]);
    }
}
