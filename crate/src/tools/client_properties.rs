//! The file of `--command-config`. As in Kafka, one file serves every tool: each client takes its own keys from it.

use super::console::{Console, Invocation, Properties, Step};
use crate::client::config::KnownKey;
use crate::client::{AdminConfig, ConsumerSettings, ProducerSettings};
use crate::message::message;
use crate::spelling::nearest_within;

/// Each tool has the first, and at most one of its former names.
const FILE_FLAGS: [&str; 5] =
    ["command-config", "admin.config", "producer.config", "consumer.config", "consumer-config"];

/// Kafka's tools replace these with their own classes.
const SERDE_KEYS: [&str; 4] = ["key.serializer", "value.serializer", "key.deserializer", "value.deserializer"];

impl Invocation {
    /// The file's values for these keys, overridden by all `key=value` pairs of `pair_flags`.
    pub fn client_properties(&self, keys: &[KnownKey], pair_flags: &[&str]) -> Step<Properties> {
        let (mut properties, pairs) = (self.properties(&FILE_FLAGS, pair_flags)?, self.properties(&[], pair_flags)?);
        properties.retain(|name, _| keys.iter().any(|key| key.name == name && !SERDE_KEYS.contains(&key.name)));
        properties.extend(pairs);
        Ok(properties)
    }

    /// Names the file's keys that no client has, since one may be misspelled.
    pub fn warn_of_unknown_keys(&self, console: &mut Console) {
        let Some(file) = self.properties(&FILE_FLAGS, &[]).ok().filter(|file| !file.is_empty()) else { return };
        let keys = [AdminConfig::known_keys(), ProducerSettings::known_keys(), ConsumerSettings::known_keys()].concat();
        for name in file.keys().filter(|name| keys.iter().all(|key| key.name != *name)) {
            let nearest = nearest_within(name, keys.iter().map(|key| key.name), 2);
            console.hint(message!("tool-ignored-key", name).suggesting(name, nearest));
        }
    }
}
