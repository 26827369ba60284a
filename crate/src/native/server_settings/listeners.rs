//! Kafka's checks of listeners that matter only on a real network, and the host that a wildcard listener advertises.

use std::collections::BTreeMap;
use std::net::IpAddr;

use crate::protocol::config::{ConfigError, Listener, ServerConfig, invalid, list};
use crate::protocol::node::Address;

const PROTOCOL_MAP: &str = "listener.security.protocol.map";
const PROTOCOLS: [&str; 4] = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

/// Whether an address stands for every interface.
pub(crate) fn is_wildcard(address: &Address) -> bool {
    address.host.parse().is_ok_and(|ip: IpAddr| ip.is_unspecified())
}

/// Every listener name needs a security protocol (`AbstractKafkaConfig.effectiveListenerSecurityProtocolMap`).
///
/// As in Kafka, the controller's listener names are checked only if the user has set the protocol map. They are not
/// checked either if `controller.listener.names` is steplog's default, and so not the user's.
pub(super) fn check_protocols(config: &ServerConfig, has_user_controller_names: bool) -> Result<(), ConfigError> {
    let mapped = mapped_names(config)?;
    let require_protocol = |key: &str, name: &String| {
        if mapped.contains(name) {
            return Ok(());
        }
        let why = format!("No security protocol defined for listener {name}. Add {name}:PLAINTEXT to {PROTOCOL_MAP}.");
        Err(invalid(key, config.value(key).unwrap_or_default(), why))
    };

    for listener in &config.listeners {
        require_protocol("listeners", &listener.name)?;
    }
    if has_user_controller_names && config.given(PROTOCOL_MAP).is_some() {
        let key = "controller.listener.names";
        for name in list(config.value(key).unwrap_or_default()) {
            require_protocol(key, &name.to_ascii_uppercase())?;
        }
    }
    Ok(())
}

/// The listener names in the protocol map, in upper case.
fn mapped_names(config: &ServerConfig) -> Result<Vec<String>, ConfigError> {
    let is_protocol = |protocol: &str| {
        PROTOCOLS
            .iter()
            .any(|known| known.eq_ignore_ascii_case(protocol.trim()))
    };

    let mut names = Vec::new();
    for entry in list(config.value(PROTOCOL_MAP).unwrap_or_default()) {
        match entry.rsplit_once(':') {
            Some((name, protocol)) if is_protocol(protocol) => names.push(name.trim().to_ascii_uppercase()),
            _ => {
                let why = format!("expected NAME:PROTOCOL, where PROTOCOL is one of {}", PROTOCOLS.join(", "));
                return Err(invalid(PROTOCOL_MAP, entry, why));
            }
        }
    }
    Ok(names)
}

/// Refuses to advertise a literal 0.0.0.0, as Kafka does. An empty host is accepted. This searches the raw `keys`,
/// because the parsed listeners no longer tell the two apart.
pub(super) fn check_routable(config: &ServerConfig, keys: &BTreeMap<String, String>) -> Result<(), ConfigError> {
    let literal_in = |key: &str| {
        let entries = list(keys.get(key).map_or("", String::as_str));
        entries.into_iter().filter(|entry| entry.contains("://0.0.0.0:"))
    };
    let is_for_clients = |entry: &&str| {
        let name = entry.split(':').next().unwrap_or_default();
        config
            .listeners
            .iter()
            .any(|listener| listener.name.eq_ignore_ascii_case(name))
    };
    let why = "advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. Use a routable IP address.";

    if let Some(entry) = literal_in("advertised.listeners").next() {
        return Err(invalid("advertised.listeners", entry, why));
    }

    // Without advertised.listeners, the listeners themselves are advertised.
    if config.advertised_listeners.is_empty()
        && let Some(entry) = literal_in("listeners").find(is_for_clients)
    {
        let example = entry.replace("0.0.0.0", "localhost");
        let why = format!("{why} For clients on this machine, set advertised.listeners={example}.");
        return Err(invalid("listeners", entry, why));
    }
    Ok(())
}

/// Replaces wildcard hosts in advertised addresses (`ListenerInfo.withWildcardHostnamesResolved`).
pub(super) fn advertise_host_name(config: &mut ServerConfig, host_name: &str) {
    if config.advertised_listeners.is_empty() && config.listeners.iter().any(|listener| is_wildcard(&listener.address))
    {
        config.advertised_listeners = config.listeners.clone();
    }

    let advertised = config
        .advertised_listeners
        .iter_mut()
        .chain(&mut config.advertised_controller_listeners);
    let addresses = advertised
        .map(|listener| &mut listener.address)
        .chain(config.voters.get_mut(&config.node_id));
    for address in addresses.filter(|address| is_wildcard(address)) {
        address.host = host_name.to_owned();
    }
}

/// Replaces port 0 in advertised addresses once the ports are chosen (`ListenerInfo.withEphemeralPortsCorrected`).
pub(crate) fn advertise_chosen_ports(config: &mut ServerConfig) {
    let bound: Vec<Listener> = config
        .listeners
        .iter()
        .chain(&config.controller_listeners)
        .cloned()
        .collect();
    let advertised = config
        .advertised_listeners
        .iter_mut()
        .chain(&mut config.advertised_controller_listeners);
    for Listener { name, address } in advertised.filter(|listener| listener.address.port == 0) {
        if let Some(bound) = bound.iter().find(|listener| listener.name == *name) {
            address.port = bound.address.port;
        }
    }

    if let Some(voter) = config.voters.get_mut(&config.node_id).filter(|voter| voter.port == 0)
        && let Some(bound) = config.controller_listeners.first()
    {
        voter.port = bound.address.port;
    }
}
