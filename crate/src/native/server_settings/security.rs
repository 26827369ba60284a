//! Rejects settings that ask for encryption, authentication, authorization or a policy. steplog implements none of
//! them, and ignoring one would leave a broker open that its operator believes is protected.

use std::collections::BTreeMap;

use crate::protocol::config::{ConfigError, invalid};

const PROTOCOL_MAP: &str = "listener.security.protocol.map";
const INTER_BROKER_PROTOCOL: &str = "security.inter.broker.protocol";
const SECURE_PROTOCOLS: [&str; 3] = ["SSL", "SASL_SSL", "SASL_PLAINTEXT"];

/// The keys that put a listener name to use. Only these names are checked, because Kafka's stock protocol map also has
/// secure entries that nothing uses.
const LISTENER_KEYS: [&str; 4] =
    ["listeners", "advertised.listeners", "controller.listener.names", "inter.broker.listener.name"];

/// Keys that name a Java class which may deny a request.
const CLASS_KEYS: [&str; 3] =
    ["authorizer.class.name", "create.topic.policy.class.name", "alter.config.policy.class.name"];

/// Fails with the first key of a `server.properties` that asks for such protection.
pub(super) fn reject_unsupported(properties: &BTreeMap<String, String>) -> Result<(), ConfigError> {
    let value = |key: &str| properties.get(key).map_or("", |value| value.trim());
    let entries = |key: &str| value(key).split(',').map(str::trim);

    for key in LISTENER_KEYS {
        for listener in entries(key) {
            let name = split_name(listener).0;
            // The protocol is that of the name's last entry in the map. Without an entry, the name itself is the
            // protocol.
            match entries(PROTOCOL_MAP).rfind(|entry| split_name(entry).0.eq_ignore_ascii_case(name)) {
                Some(entry) => require_plaintext(PROTOCOL_MAP, entry, split_name(entry).1)?,
                None => require_plaintext(key, listener, name)?,
            }
        }
    }

    let protocol = value(INTER_BROKER_PROTOCOL);
    require_plaintext(INTER_BROKER_PROTOCOL, protocol, protocol)?;

    let Some(key) = CLASS_KEYS.into_iter().find(|key| !value(key).is_empty()) else { return Ok(()) };
    let why = "steplog cannot run this class and would allow every request. Remove the key to run without it.";
    Err(invalid(key, value(key), why))
}

/// Splits `NAME`, `NAME:PROTOCOL` or `NAME://host:port` after the name.
fn split_name(entry: &str) -> (&str, &str) {
    entry
        .split_once(':')
        .map_or((entry, ""), |(name, rest)| (name.trim(), rest.trim()))
}

/// Fails if `protocol` is a secure one. The error blames `value` of `key`.
fn require_plaintext(key: &str, value: &str, protocol: &str) -> Result<(), ConfigError> {
    let secure = SECURE_PROTOCOLS
        .iter()
        .find(|secure| secure.eq_ignore_ascii_case(protocol));
    let Some(protocol) = secure else { return Ok(()) };

    let why = format!("steplog does not support {protocol}. Use PLAINTEXT, which has no encryption or authentication.");
    Err(invalid(key, value, why))
}
