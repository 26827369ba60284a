//! The names, types and defaults of the clients' config keys, as in Kafka's ConfigDef. A Java program can pass an
//! `Integer` or a `Class` as a value, so the Java side needs each key's type.

use crate::basics::message::{Argument, Message};
use crate::java::Data;
use crate::kafka::client::ConfigError;
use crate::kafka::client::config::KnownKey;
use crate::protocol::node::Exception;
use crate::simulator::runner::java::data::{ToData, list};
use crate::simulator::script::ClientKind;

/// The types of the keys whose type cannot be inferred from their default value. Each type is listed with prefixes or
/// suffixes of its keys: `.backoff.ms` makes `retry.backoff.ms` a `LONG`. The first match applies.
#[rustfmt::skip]
const TYPES: &[(&str, &[&str])] = &[
    ("STRING", &["acks"]),
    ("CLASS", &["serializer", ".class"]),
    ("LIST", &[
        "bootstrap.", "metric.reporters", ".classes", "ssl.cipher.suites", "ssl.enabled.protocols", "config.providers",
        "expected.audience", "partition.assignment.strategy",
    ]),
    ("DOUBLE", &[".factor", ".jitter"]),
    ("SHORT", &["refresh.min.period.seconds", "refresh.buffer.seconds"]),
    ("INT", &["sasl.login.connect.timeout.ms", "sasl.login.read.timeout.ms"]),
    ("LONG", &[
        "buffer.memory", "linger.ms", "max.block.ms", ".backoff.ms", ".backoff.max.ms", ".max.age.ms", ".max.idle.ms",
        ".window.ms", ".refresh.ms", ".trigger.ms", ".relogin", "availability.timeout.ms", "socket.connection.setup.",
    ]),
];

fn config_type(key: &KnownKey) -> &'static str {
    let matches = |part: &&str| key.name.starts_with(part) || key.name.ends_with(part);
    if let Some((name, _)) = TYPES.iter().find(|(_, parts)| parts.iter().any(matches)) {
        return name;
    }

    match key.default.as_deref() {
        Some("true" | "false") => "BOOLEAN",
        Some(default) if default.parse::<i32>().is_ok() => "INT",
        _ => "STRING",
    }
}

/// Each key's name, type and default.
pub(super) fn known_keys(kind: ClientKind) -> Data {
    // Kafka's ShareConsumerConfig extends ConsumerConfig, and so defines the keys that it rejects.
    let kind = if kind.is_consumer() { ClientKind::Consumer } else { kind };
    Data::List(
        kind.known_keys()
            .into_iter()
            .map(|key| list![key.name, config_type(&key), key.default])
            .collect(),
    )
}

/// Validates a config, and returns the exception that Kafka's constructor would throw, if any. It returns an error for
/// a value that Kafka accepts and our clients do not support.
pub(super) fn validate(kind: ClientKind, pairs: Vec<(String, String)>) -> Result<Option<Exception>, Message> {
    match kind.config_error(&pairs.into_iter().collect()) {
        None => Ok(None),
        Some(ConfigError::Thrown(exception)) => Ok(Some(exception)),
        Some(error) => Err(error.to_message()),
    }
}
