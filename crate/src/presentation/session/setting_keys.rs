//! The configuration keys that a reader can change, for completion.

use serde::{Deserialize, Serialize};

use crate::kafka::client::config::KnownKey;
use crate::protocol::config::{BROKER_KEYS, Key, TOPIC_KEYS, Table};
use crate::simulator::script::ClientKind;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum SettingKind {
    Producer,
    Consumer,
    Admin,
    Topic,
    Broker,
    ShareConsumer,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SettingKey {
    pub key: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default: Option<String>,
    /// The values to offer. Empty if they cannot be listed.
    pub values: Vec<String>,
}

/// The keys of this kind that have an effect in the simulator.
pub fn setting_keys(kind: SettingKind) -> Vec<SettingKey> {
    match kind {
        SettingKind::Producer => client_keys(ClientKind::Producer),
        SettingKind::Consumer => client_keys(ClientKind::Consumer),
        SettingKind::ShareConsumer => client_keys(ClientKind::ShareConsumer),
        SettingKind::Admin => client_keys(ClientKind::Admin),
        SettingKind::Topic => server_keys(TOPIC_KEYS),
        SettingKind::Broker => server_keys(BROKER_KEYS),
    }
}

fn server_keys(table: Table) -> Vec<SettingKey> {
    let setting = |key: Key| SettingKey {
        key: key.name.to_owned(),
        default: key.default.map(str::to_owned),
        values: key.choices().into_iter().map(str::to_owned).collect(),
    };
    table
        .keys()
        .filter(|key| key.has_effect() && !key.is_internal())
        .map(setting)
        .collect()
}

fn client_keys(kind: ClientKind) -> Vec<SettingKey> {
    let setting = |key: KnownKey| SettingKey {
        key: key.name.to_owned(),
        values: client_values(&key).iter().copied().map(str::to_owned).collect(),
        default: key.default,
    };
    // The simulator sets `bootstrap.servers` itself.
    kind.known_keys()
        .into_iter()
        .filter(|key| key.has_effect && key.name != "bootstrap.servers")
        .map(setting)
        .collect()
}

fn client_values(key: &KnownKey) -> &'static [&'static str] {
    match key.name {
        "acks" => &["0", "1", "all"],
        "auto.offset.reset" => &["earliest", "latest", "none"],
        "compression.type" => &["none", "gzip", "snappy", "lz4", "zstd"],
        "group.protocol" => &["classic", "consumer"],
        "isolation.level" => &["read_uncommitted", "read_committed"],
        "metadata.recovery.strategy" => &["rebootstrap", "none"],
        "partition.assignment.strategy" => &[
            "org.apache.kafka.clients.consumer.RangeAssignor",
            "org.apache.kafka.clients.consumer.RoundRobinAssignor",
            "org.apache.kafka.clients.consumer.StickyAssignor",
            "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
        ],
        "share.acknowledgement.mode" => &["implicit", "explicit"],
        "share.acquire.mode" => &["batch_optimized", "record_limit"],
        _ if matches!(key.default.as_deref(), Some("true" | "false")) => &["true", "false"],
        _ => &[],
    }
}
