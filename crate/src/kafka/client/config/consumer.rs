//! A consumer's configuration (Kafka's ConsumerConfig).

use super::group::{GROUP_KEYS, GroupConfig, GroupProtocol};
use super::reader::Reader;
use super::{CONNECTIONS_MAX_IDLE_MS, ConfigError, ConnectionConfig, KnownKey, no_effect};
use crate::basics::ordered::BTreeMap;
use crate::basics::sorting::SharedSort;
pub(crate) use crate::protocol::config::duration_ms;

/// auto.offset.reset.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OffsetReset {
    Earliest,
    Latest,
    None,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IsolationLevel {
    ReadUncommitted,
    ReadCommitted,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsumerConfig {
    pub connection: ConnectionConfig,
    pub allow_auto_create_topics: bool,
    pub auto_offset_reset: OffsetReset,
    pub check_crcs: bool,
    /// `client.rack`, or empty if it is not set.
    pub client_rack: String,
    pub default_api_timeout_ms: i64,
    pub fetch_max_bytes: i32,
    pub fetch_max_wait_ms: i32,
    pub fetch_min_bytes: i32,
    pub isolation_level: IsolationLevel,
    pub max_partition_fetch_bytes: i32,
    pub max_poll_records: i32,
    /// Kafka has a consumer class for each `group.protocol`, and selects it even if there is no group.
    pub protocol: GroupProtocol,
    /// Present if `group.id` is set.
    pub group: Option<GroupConfig>,
    /// `auto.offset.reset=by_duration:…` (KIP-1106). Overrides `auto_offset_reset`.
    pub reset_by_duration_ms: Option<i64>,
    /// Keys that were set but have no effect in this client.
    pub no_effect: Vec<&'static str>,
}

impl ConsumerConfig {
    /// Reads Kafka's keys. `bootstrap.servers` is the only one without a default.
    pub fn parse(given: &BTreeMap<String, String>) -> Result<ConsumerConfig, ConfigError> {
        read(given).map(|(config, _)| config)
    }

    /// All consumer config keys.
    pub fn known_keys() -> Vec<KnownKey> {
        // Reading a minimal valid config records every key, with its default.
        let given = BTreeMap::from([("bootstrap.servers".to_owned(), "localhost:9092".to_owned())]);
        read(&given).map(|(_, known)| known).unwrap_or_default()
    }
}

/// Reads the settings, and lists all known keys.
fn read(given: &BTreeMap<String, String>) -> Result<(ConsumerConfig, Vec<KnownKey>), ConfigError> {
    let mut keys = Reader::new(given);
    let isolation = keys.one_of("isolation.level", "read_uncommitted", &["read_committed", "read_uncommitted"])?;
    let reset_text = keys.string("auto.offset.reset", "latest");
    let reset_by_duration_ms = reset_text.strip_prefix("by_duration:").and_then(duration_ms);
    // `OffsetReset` has no variant for a duration. Its value is unused if `reset_by_duration_ms` is set.
    let reset = if reset_by_duration_ms.is_some() { OffsetReset::None } else { offset_reset(&reset_text)? };
    let interceptors = keys.string("interceptor.classes", "");

    let mut config = ConsumerConfig {
        connection: ConnectionConfig::read(&mut keys, "consumer", CONNECTIONS_MAX_IDLE_MS)?,
        allow_auto_create_topics: keys.boolean("allow.auto.create.topics", true)?,
        auto_offset_reset: reset,
        check_crcs: keys.boolean("check.crcs", true)?,
        client_rack: keys.string("client.rack", ""),
        default_api_timeout_ms: keys.int("default.api.timeout.ms", 60_000, 0..=i32::MAX)?.into(),
        fetch_max_bytes: keys.int("fetch.max.bytes", 52_428_800, 0..=i32::MAX)?,
        fetch_max_wait_ms: keys.int("fetch.max.wait.ms", 500, 0..=i32::MAX)?,
        fetch_min_bytes: keys.int("fetch.min.bytes", 1, 0..=i32::MAX)?,
        isolation_level: match isolation.as_str() {
            "read_committed" => IsolationLevel::ReadCommitted,
            _ => IsolationLevel::ReadUncommitted,
        },
        max_partition_fetch_bytes: keys.int("max.partition.fetch.bytes", 1_048_576, 0..=i32::MAX)?,
        max_poll_records: keys.int("max.poll.records", 500, 1..=i32::MAX)?,
        protocol: GroupProtocol::read(&mut keys)?,
        group: None,
        reset_by_duration_ms,
        no_effect: Vec::new(),
    };

    config.group = GroupConfig::read(&mut keys, config.protocol)?;
    super::reject_interceptor_classes("consumer", &interceptors)?;

    let (no_effect, known) = keys.finish(&[no_effect::ALL_CLIENTS, no_effect::CONSUMER])?;
    config.no_effect = no_effect;
    if config.group.is_none() {
        let is_unused = |key: &&str| given.contains_key(*key) && *key != "group.protocol";
        config.no_effect.extend(GROUP_KEYS.iter().copied().filter(is_unused));
    }
    config.no_effect.shared_sort();

    Ok((config, known))
}

fn offset_reset(value: &str) -> Result<OffsetReset, ConfigError> {
    match value {
        "earliest" => Ok(OffsetReset::Earliest),
        "latest" => Ok(OffsetReset::Latest),
        "none" => Ok(OffsetReset::None),
        v => {
            let why = format!(
                "Invalid value `{v}` for configuration auto.offset.reset. The value must be either 'earliest', \
                 'latest', 'none' or of the format 'by_duration:<PnDTnHnMn.nS.>'."
            );
            Err(ConfigError::invalid("auto.offset.reset", v, &why))
        }
    }
}
