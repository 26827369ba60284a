//! The file of `--command-config`. As in Kafka, one file serves every tool: each client takes its own keys from it.

use super::ToolKind;
use super::console::{Console, Invocation, Properties, Step};
use crate::basics::message::message;
use crate::basics::spelling::nearest_within;
use crate::kafka::client::config::KnownKey;
use crate::kafka::client::{AdminConfig, ConsumerConfig, ProducerConfig};
use crate::protocol::config::GROUP_KEYS;

/// The flags that name the file. Each tool has the first, and at most one of its former names.
const FILE_FLAGS: [&str; 5] =
    ["command-config", "admin.config", "producer.config", "consumer.config", "consumer-config"];

/// The flags that set one property as `key=value`.
pub(super) const PAIR_FLAGS: [&str; 4] =
    ["command-property", "producer-property", "consumer-property", "producer-props"];

/// The keys that Kafka's tools replace with their own classes.
const SERDE_KEYS: [&str; 4] = ["key.serializer", "value.serializer", "key.deserializer", "value.deserializer"];

impl ToolKind {
    /// The keys that its `--command-property` can set.
    pub(crate) fn client_keys(self) -> Vec<KnownKey> {
        match self {
            ToolKind::ConsoleProducer | ToolKind::ProducerPerfTest => ProducerConfig::known_keys(),
            _ => ConsumerConfig::known_keys(),
        }
    }
}

impl Invocation {
    /// The client settings among `keys`. They come from the file, and `key=value` arguments of `pair_flags` override
    /// them.
    pub(crate) fn client_properties(&self, keys: &[KnownKey], pair_flags: &[&str]) -> Step<Properties> {
        let mut properties = self.properties(&FILE_FLAGS, pair_flags)?;
        let pairs = self.properties(&[], pair_flags)?;
        let is_known = |name: &str| keys.iter().any(|key| key.name == name);

        properties.retain(|name, _| is_known(name) && !SERDE_KEYS.contains(&name.as_str()));
        properties.extend(pairs.into_iter().filter(|(name, _)| is_known(name)));
        Ok(properties)
    }

    /// Prints a hint for each key that has no effect, since it may be misspelled. A key on the command line must belong
    /// to this tool's client. A key in the file may belong to any client.
    pub(crate) fn warn_of_unknown_keys(&self, kind: ToolKind, console: &mut Console) {
        for name in self.properties(&[], &PAIR_FLAGS).unwrap_or_default().keys() {
            let nearest = nearest_within(name, kind.client_keys().iter().map(|key| key.name), 2);
            if nearest != Some(name) {
                console.hint(message!("tool-ignored-pair", name).suggesting(name, nearest));
                if GROUP_KEYS.find(name).is_some() {
                    console.hint(message!("tool-group-config", key = name));
                }
            }
        }

        let file = self.properties(&FILE_FLAGS, &[]).unwrap_or_default();
        if file.is_empty() {
            return;
        }
        let keys = [AdminConfig::known_keys(), ProducerConfig::known_keys(), ConsumerConfig::known_keys()].concat();
        for name in file.keys().filter(|name| keys.iter().all(|key| key.name != *name)) {
            let nearest = nearest_within(name, keys.iter().map(|key| key.name), 2);
            console.hint(message!("tool-ignored-key", name).suggesting(name, nearest));
        }
    }
}
