//! Topic configs, which override their broker-level synonyms (`ServerTopicConfigSynonyms`).

use super::broker::{BrokerConfigs, ConfigSource};
use super::key::{Key, TOPIC_KEYS};
use super::typed::{Topic, TypedKey, Value, topic_key};
use super::value::{self, ConfigError};
use crate::basics::ordered::BTreeMap;
use crate::protocol::record::Compression;

/// The broker keys that supply a topic key's default, in order of precedence, each with its unit conversion factor.
fn synonyms(topic_key: &str) -> &'static [(&'static str, i64)] {
    const HOURS: i64 = 3_600_000;
    const MINUTES: i64 = 60_000;
    match topic_key {
        "cleanup.policy" => &[("log.cleanup.policy", 1)],
        "compression.gzip.level" => &[("compression.gzip.level", 1)],
        "compression.lz4.level" => &[("compression.lz4.level", 1)],
        "compression.type" => &[("compression.type", 1)],
        "compression.zstd.level" => &[("compression.zstd.level", 1)],
        "delete.retention.ms" => &[("log.cleaner.delete.retention.ms", 1)],
        "file.delete.delay.ms" => &[("log.segment.delete.delay.ms", 1)],
        "flush.messages" => &[("log.flush.interval.messages", 1)],
        "flush.ms" => &[("log.flush.interval.ms", 1), ("log.flush.scheduler.interval.ms", 1)],
        "index.interval.bytes" => &[("log.index.interval.bytes", 1)],
        "local.retention.bytes" => &[("log.local.retention.bytes", 1)],
        "local.retention.ms" => &[("log.local.retention.ms", 1)],
        "max.compaction.lag.ms" => &[("log.cleaner.max.compaction.lag.ms", 1)],
        "max.message.bytes" => &[("message.max.bytes", 1)],
        "message.timestamp.after.max.ms" => &[("log.message.timestamp.after.max.ms", 1)],
        "message.timestamp.before.max.ms" => &[("log.message.timestamp.before.max.ms", 1)],
        "message.timestamp.type" => &[("log.message.timestamp.type", 1)],
        "min.cleanable.dirty.ratio" => &[("log.cleaner.min.cleanable.ratio", 1)],
        "min.compaction.lag.ms" => &[("log.cleaner.min.compaction.lag.ms", 1)],
        "min.insync.replicas" => &[("min.insync.replicas", 1)],
        "preallocate" => &[("log.preallocate", 1)],
        "retention.bytes" => &[("log.retention.bytes", 1)],
        "retention.ms" => {
            &[("log.retention.ms", 1), ("log.retention.minutes", MINUTES), ("log.retention.hours", HOURS)]
        }
        "segment.bytes" => &[("log.segment.bytes", 1)],
        "segment.index.bytes" => &[("log.index.size.max.bytes", 1)],
        "segment.jitter.ms" => &[("log.roll.jitter.ms", 1), ("log.roll.jitter.hours", HOURS)],
        "segment.ms" => &[("log.roll.ms", 1), ("log.roll.hours", HOURS)],
        "unclean.leader.election.enable" => &[("unclean.leader.election.enable", 1)],
        _ => &[],
    }
}

/// The primary broker synonym of a topic key, which is used to describe the key's default.
pub(crate) fn broker_name_of(topic_key: &str) -> Option<&'static str> {
    synonyms(topic_key).first().map(|(name, _)| *name)
}

/// Validates a topic's configs, as the controller does before it persists them: names, values, and constraints between
/// keys (`LogConfig.validate`).
pub(crate) fn check_topic_configs(
    configs: &BTreeMap<String, String>,
    broker: BrokerConfigs<'_>,
) -> Result<(), ConfigError> {
    let conflict = |text: String| Err(ConfigError::Conflict(text));
    if let Some(name) = configs.keys().find(|name| TOPIC_KEYS.find(name).is_none()) {
        return conflict(format!("Unknown topic config name: {name}"));
    }
    value::check_all(TOPIC_KEYS, configs)?;

    let layers = TopicConfigs { topic: Some(configs), broker };
    let min = layers.get(topic_key!("min.compaction.lag.ms" as i64));
    let max = layers.get(topic_key!("max.compaction.lag.ms" as i64));
    if min > max {
        return conflict(format!(
            "conflict topic config setting min.compaction.lag.ms ({min}) > max.compaction.lag.ms ({max})"
        ));
    }

    if layers.get(topic_key!("remote.storage.enable" as bool)) {
        return conflict(
            "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log \
             storage."
                .to_string(),
        );
    }
    Ok(())
}

/// The layers of a topic's configuration.
#[derive(Debug, Clone, Copy)]
pub struct TopicConfigs<'a> {
    /// The topic-level overrides.
    pub topic: Option<&'a BTreeMap<String, String>>,
    pub broker: BrokerConfigs<'a>,
}

impl TopicConfigs<'_> {
    /// The effective value and where it comes from; `None` if it is null.
    pub fn effective(&self, name: &str) -> Option<(String, ConfigSource)> {
        self.explicit(name).or_else(|| default_value(&TOPIC_KEYS.find(name)?))
    }

    /// The effective value and where it comes from, unless it is the default.
    fn explicit(&self, name: &str) -> Option<(String, ConfigSource)> {
        if let Some(value) = self.topic.and_then(|configs| configs.get(name)) {
            return Some((value.clone(), ConfigSource::Topic));
        }

        let synonyms = synonyms(name);
        for source in [ConfigSource::Broker, ConfigSource::ClusterDefault, ConfigSource::StaticBroker] {
            for (key, factor) in synonyms {
                if let Some(value) = self.broker.set(source, key) {
                    return Some((scaled(value, *factor), source));
                }
            }
        }
        None
    }

    /// Every topic key sorted by name, as CreateTopics lists them. Internal keys appear only if the topic sets them.
    pub fn all(&self) -> impl Iterator<Item = (&'static str, String, ConfigSource)> + '_ {
        let is_set = |name: &str| self.topic.is_some_and(|configs| configs.contains_key(name));
        TOPIC_KEYS
            .keys()
            .filter(move |key| !key.is_internal() || is_set(key.name))
            .filter_map(|key| {
                let (value, source) = self.explicit(key.name).or_else(|| default_value(&key))?;
                Some((key.name, value, source))
            })
    }

    /// The effective value of a key.
    pub(crate) fn get<T: Value>(&self, key: TypedKey<Topic, T>) -> T {
        key.parse(self.explicit(key.name()).map(|(value, _)| value).as_deref())
    }

    pub(crate) fn min_insync_replicas(&self) -> i32 {
        self.get(topic_key!("min.insync.replicas" as i32))
    }

    /// The values that a partition's leader needs, parsed.
    pub fn resolve(&self) -> TopicConfig {
        let policy = self.get(topic_key!("cleanup.policy" as Vec<String>));
        let segment_bytes = self
            .get(topic_key!("internal.segment.bytes" as Option<i32>))
            .unwrap_or_else(|| self.get(topic_key!("segment.bytes" as i32)));

        TopicConfig {
            max_message_bytes: self.get(topic_key!("max.message.bytes" as i32)),
            log_append_time: self.get(topic_key!("message.timestamp.type" as String)) == "LogAppendTime",
            timestamp_before_max_ms: self.get(topic_key!("message.timestamp.before.max.ms" as i64)),
            timestamp_after_max_ms: self.get(topic_key!("message.timestamp.after.max.ms" as i64)),
            min_insync_replicas: self.min_insync_replicas(),
            unclean_leader_election: self.get(topic_key!("unclean.leader.election.enable" as bool)),
            compression: match self.get(topic_key!("compression.type" as String)).as_str() {
                "uncompressed" => Some(Compression::NONE),
                codec => Compression::named(codec, |key| self.effective(key)?.0.trim().parse().ok()),
            },
            compact: policy.iter().any(|policy| policy == "compact"),
            segment_bytes,
            segment_ms: self.get(topic_key!("segment.ms" as i64)),
            flush_messages: self.get(topic_key!("flush.messages" as i64)),
            segment_index_bytes: self.get(topic_key!("segment.index.bytes" as i32)),
            index_interval_bytes: self.get(topic_key!("index.interval.bytes" as i32)),
        }
    }
}

fn default_value(key: &Key) -> Option<(String, ConfigSource)> {
    Some((key.default?.to_string(), ConfigSource::Default))
}

/// Converts a value to milliseconds, given the `factor` of its unit.
fn scaled(value: &str, factor: i64) -> String {
    match value.parse::<i64>() {
        // −1 stands for "no limit" in every unit.
        Ok(number) if factor != 1 && number >= 0 => number.saturating_mul(factor).to_string(),
        _ => value.to_string(),
    }
}

/// The parsed topic configs that a partition leader uses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TopicConfig {
    pub max_message_bytes: i32,
    pub log_append_time: bool,
    pub timestamp_before_max_ms: i64,
    pub timestamp_after_max_ms: i64,
    pub min_insync_replicas: i32,
    pub unclean_leader_election: bool,
    /// The codec with which the broker stores batches. `None` keeps the producer's compression.
    pub compression: Option<Compression>,
    pub compact: bool,
    pub segment_bytes: i32,
    pub segment_ms: i64,
    pub flush_messages: i64,
    pub segment_index_bytes: i32,
    pub index_interval_bytes: i32,
}

#[cfg(test)]
mod tests {
    use super::super::ServerConfig;
    use super::*;
    use crate::protocol::node::Address;

    fn server(more: &[(&str, &str)]) -> ServerConfig {
        let address = Address { host: "127.0.0.1".to_string(), port: 9092 };
        let mut properties = ServerConfig::standalone_properties(1, &address);
        properties.extend(more.iter().map(|(key, value)| (key.to_string(), value.to_string())));
        ServerConfig::from_properties(&properties).expect("valid")
    }

    #[test]
    fn precedence_is_topic_then_broker_then_cluster_then_static() {
        let server = server(&[("min.insync.replicas", "2"), ("log.roll.hours", "1"), ("log.segment.bytes", "2000000")]);
        let own = BTreeMap::from([("retention.ms".to_string(), "5".to_string())]);
        let cluster = BTreeMap::from([("min.insync.replicas".to_string(), "1".to_string())]);
        let node = BTreeMap::from([("log.segment.bytes".to_string(), "3000000".to_string())]);
        let broker = BrokerConfigs { node: Some(&node), cluster: Some(&cluster), server: &server };
        let configs = TopicConfigs { topic: Some(&own), broker };

        assert_eq!(configs.effective("retention.ms"), Some(("5".into(), ConfigSource::Topic)));
        assert_eq!(configs.effective("segment.bytes"), Some(("3000000".into(), ConfigSource::Broker)));
        assert_eq!(configs.effective("min.insync.replicas"), Some(("1".into(), ConfigSource::ClusterDefault)));
        assert_eq!(configs.effective("segment.ms"), Some(("3600000".into(), ConfigSource::StaticBroker)));
        assert_eq!(configs.effective("retention.bytes"), Some(("-1".into(), ConfigSource::Default)));
        assert_eq!(configs.resolve().segment_ms, 3_600_000);
    }
}
