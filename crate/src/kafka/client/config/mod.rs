//! Client configuration, with Kafka's keys, defaults, validation and error messages.
//!
//! Parses string properties into a [`ProducerConfig`], [`ConsumerConfig`] or [`AdminConfig`], or fails with a
//! [`ConfigError`]. Every Kafka 4.3.0 key is recognized. A key that is not implemented is reported in `no_effect`, so
//! that it is not ignored silently. Kafka only logs an unknown key; here it is an error that suggests the closest
//! match.

mod admin;
pub(crate) mod consumer;
mod group;
mod no_effect;
mod producer;
mod reader;
mod share;

use std::fmt;

pub use admin::AdminConfig;
pub use consumer::{ConsumerConfig, IsolationLevel, OffsetReset};
pub(crate) use group::{Assignor, GroupConfig, GroupProtocol};
pub use producer::{ProducerConfig, TransactionConfig};
pub use reader::KnownKey;
pub use share::ShareConsumerConfig;

use crate::basics::message::{Argument, Message, message};
use crate::protocol::node::{Address, Exception};

/// Why a client configuration is invalid.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConfigError {
    /// The exception that Kafka's constructor throws.
    Thrown(Exception),
    /// No key of this name exists.
    UnknownKey { key: String, nearest: Option<&'static str> },
    /// The value is valid in Kafka, but this client does not support it.
    NotServed { key: &'static str, value: String },
}

impl ConfigError {
    fn config(message: String) -> ConfigError {
        ConfigError::Thrown(Exception::new("ConfigException", message))
    }

    fn invalid(key: &str, value: &str, why: &str) -> ConfigError {
        ConfigError::config(format!("Invalid value {value} for configuration {key}: {why}"))
    }

    /// Wraps an error that occurs after per-key validation, as Kafka's constructors do.
    fn construction(client: &str, cause: Exception) -> ConfigError {
        let message = format!("Failed to construct kafka {client}");
        ConfigError::Thrown(Exception::new("KafkaException", message).caused_by(cause))
    }
}

impl Argument for ConfigError {
    fn to_message(&self) -> Message {
        match self {
            ConfigError::Thrown(thrown) => {
                let mut error = Message::verbatim(thrown);
                for cause in thrown.chain().skip(1) {
                    error = message!("client-config-caused-by", error, cause = cause.to_string());
                }
                error
            }
            ConfigError::UnknownKey { key, nearest: Some(nearest) } => {
                message!("client-config-misspelt-key", key, nearest)
            }
            ConfigError::UnknownKey { key, nearest: None } => message!("client-config-unknown-key", key),
            ConfigError::NotServed { key, value } => message!("client-config-not-served", key, value),
        }
    }
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_message().fmt(f)
    }
}

impl std::error::Error for ConfigError {}

/// connections.max.idle.ms of producers and consumers.
const CONNECTIONS_MAX_IDLE_MS: i64 = 540_000;

/// The connection and metadata configs that all clients share.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConnectionConfig {
    pub bootstrap_servers: Vec<Address>,
    pub client_id: String,
    pub request_timeout_ms: i64,
    pub reconnect_backoff_ms: i64,
    pub reconnect_backoff_max_ms: i64,
    pub retry_backoff_ms: i64,
    pub retry_backoff_max_ms: i64,
    pub socket_connection_setup_timeout_ms: i64,
    pub socket_connection_setup_timeout_max_ms: i64,
    pub connections_max_idle_ms: i64,
    pub metadata_max_age_ms: i64,
    /// metadata.recovery.strategy is `rebootstrap` (KIP-899) rather than `none`.
    pub rebootstrap: bool,
    pub metadata_recovery_rebootstrap_trigger_ms: i64,
}

impl ConnectionConfig {
    /// Reads the shared keys. `client` is the kind of client, as an exception names it. `default_max_idle_ms` is that
    /// client's default for `connections.max.idle.ms`.
    fn read(
        keys: &mut reader::Reader<'_>,
        client: &'static str,
        default_max_idle_ms: i64,
    ) -> Result<ConnectionConfig, ConfigError> {
        let security = keys.one_of_any_case(
            "security.protocol",
            "PLAINTEXT",
            &["SASL_SSL", "PLAINTEXT", "SSL", "SASL_PLAINTEXT"],
        )?;
        if !security.eq_ignore_ascii_case("PLAINTEXT") {
            return Err(ConfigError::NotServed { key: "security.protocol", value: security });
        }

        let strategy = keys.one_of_any_case("metadata.recovery.strategy", "rebootstrap", &["REBOOTSTRAP", "NONE"])?;
        Ok(ConnectionConfig {
            bootstrap_servers: bootstrap_servers(keys, client)?,
            client_id: keys.string("client.id", ""),
            request_timeout_ms: keys.int("request.timeout.ms", 30_000, 0..=i32::MAX)?.into(),
            reconnect_backoff_ms: keys.long("reconnect.backoff.ms", 50, 0..=i64::MAX)?,
            reconnect_backoff_max_ms: keys.long("reconnect.backoff.max.ms", 1000, 0..=i64::MAX)?,
            retry_backoff_ms: keys.long("retry.backoff.ms", 100, 0..=i64::MAX)?,
            retry_backoff_max_ms: keys.long("retry.backoff.max.ms", 1000, 0..=i64::MAX)?,
            socket_connection_setup_timeout_ms: keys.long(
                "socket.connection.setup.timeout.ms",
                10_000,
                i64::MIN..=i64::MAX,
            )?,
            socket_connection_setup_timeout_max_ms: keys.long(
                "socket.connection.setup.timeout.max.ms",
                30_000,
                i64::MIN..=i64::MAX,
            )?,
            connections_max_idle_ms: keys.long("connections.max.idle.ms", default_max_idle_ms, i64::MIN..=i64::MAX)?,
            metadata_max_age_ms: keys.long("metadata.max.age.ms", 300_000, 0..=i64::MAX)?,
            rebootstrap: strategy.eq_ignore_ascii_case("rebootstrap"),
            metadata_recovery_rebootstrap_trigger_ms: keys.long(
                "metadata.recovery.rebootstrap.trigger.ms",
                300_000,
                0..=i64::MAX,
            )?,
        })
    }
}

/// Rejects interceptor class names. Java classes cannot be loaded, so interceptors are passed as plugins.
fn reject_interceptor_classes(client: &'static str, list: &str) -> Result<(), ConfigError> {
    let Some(class) = list.split(',').map(str::trim).find(|class| !class.is_empty()) else { return Ok(()) };
    let missing = Exception::new("ClassNotFoundException", class.to_owned());
    let cause = Exception::new("KafkaException", format!("Class {class} cannot be found")).caused_by(missing);
    Err(ConfigError::construction(client, cause))
}

fn bootstrap_servers(keys: &mut reader::Reader<'_>, client: &'static str) -> Result<Vec<Address>, ConfigError> {
    let Some(list) = keys.required("bootstrap.servers") else {
        let text = "Missing required configuration \"bootstrap.servers\" which has no default value.";
        return Err(ConfigError::config(text.to_owned()));
    };

    let mut servers = Vec::new();
    for url in list.split(',').map(str::trim).filter(|url| !url.is_empty()) {
        servers.push(parse_address(url, client)?);
    }

    if servers.is_empty() {
        let text = "Configuration 'bootstrap.servers' must not be empty. Valid values include: any non-empty value";
        return Err(ConfigError::config(text.to_owned()));
    }
    Ok(servers)
}

/// Parses `host:port`, `[v6]:port` or `protocol://host:port`, as Kafka's Utils.getHost does.
fn parse_address(url: &str, client: &'static str) -> Result<Address, ConfigError> {
    let invalid = |part: &str| {
        let message = format!("Invalid {part} in bootstrap.servers: {url}");
        ConfigError::construction(client, Exception::new("ConfigException", message))
    };

    let after_protocol = url.rsplit_once("://").map_or(url, |(_, rest)| rest);
    let (host, port) = after_protocol.rsplit_once(':').ok_or_else(|| invalid("url"))?;
    let host = host.trim_start_matches('[').trim_end_matches(']');

    let is_host = !host.is_empty()
        && host
            .bytes()
            .all(|b| b.is_ascii_alphanumeric() || b"-%._:".contains(&b));
    let is_number = !port.is_empty() && port.bytes().all(|b| b.is_ascii_digit());
    if !is_host || !is_number {
        return Err(invalid("url"));
    }

    let port = port.parse().map_err(|_| invalid("port"))?;
    Ok(Address { host: host.to_owned(), port })
}
