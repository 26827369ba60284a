//! Implements the script statements `print config` and `construct`, which only validates a client's config.

use crate::basics::ordered::BTreeMap;
use crate::kafka::client::{AdminConfig, ConfigError, ConsumerConfig, ProducerConfig, ShareConsumerConfig};
use crate::simulator::script::{Client, ClientKind};

/// The configured or default value of a key.
pub(super) fn setting(client: &Client, key: &str) -> Option<String> {
    if let Some(given) = client.config.get(key) {
        return Some(given.clone());
    }

    let known = client.kind.known_keys().into_iter().find(|known| known.name == key)?;
    known.default
}

/// Why a client's constructor fails, if it does.
pub(super) fn construct(kind: ClientKind, config: &BTreeMap<String, Option<String>>) -> Option<ConfigError> {
    let defaults = BTreeMap::from([("bootstrap.servers".to_string(), "localhost:9092".to_string())]);
    let given = Client { name: String::new(), kind, config: defaults }
        .with_overrides(config)
        .config;
    match kind {
        ClientKind::Producer => ProducerConfig::parse(&given).err(),
        ClientKind::Consumer => ConsumerConfig::parse(&given).err(),
        ClientKind::ShareConsumer => ShareConsumerConfig::parse(&given).err(),
        ClientKind::Admin | ClientKind::Raw => AdminConfig::parse(&given).err(),
    }
}
