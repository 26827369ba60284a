//! The keys that limit a server's connections and buffers. The simulator has no such limits.

use std::collections::{BTreeMap, HashMap};
use std::net::{IpAddr, ToSocketAddrs};

use tracing::warn;

use crate::native::logging::CONFIG;
use crate::native::os;
use crate::native::shell::{ConnectionLimits, Limits, ListenerLimits, Refresh, RequestLimits};
use crate::protocol::config::{BrokerConfigs, ConfigError, Listener, ServerConfig, broker_key, invalid};

/// Fewer sockets would not even serve one client and a quorum.
const SOCKETS_MIN: usize = 8;

const OVERRIDES: &str = "max.connections.per.ip.overrides";

/// How many sockets this process may open.
pub(in crate::native) fn sockets_max() -> usize {
    os::descriptor_share().max(SOCKETS_MIN)
}

/// Whether the key is `listener.name.NAME.max.connections`.
pub(in crate::native) fn is_listener_limit(key: &str) -> bool {
    let rest = key
        .strip_prefix("listener.name.")
        .and_then(|rest| rest.split_once('.'));
    rest.is_some_and(|(_, key)| key == "max.connections")
}

/// Checks the limits as `KafkaConfig.validateValues` does. Stores `listener_limits`, which are the
/// `listener.name.NAME.max.connections` keys, in `config`.
pub(super) fn check_and_store(
    config: &mut ServerConfig,
    listener_limits: BTreeMap<String, String>,
) -> Result<(), ConfigError> {
    for (key, value) in listener_limits {
        let limit = value
            .trim()
            .parse::<i32>()
            .ok()
            .and_then(|limit| usize::try_from(limit).ok());
        let limit = limit.ok_or_else(|| invalid(&key, &value, "expected a number from 0 to 2147483647"))?;
        config.listener_max_connections.insert(key, limit);
    }

    let overrides = config.value(OVERRIDES).unwrap_or_default();
    if let Some(Err(entry)) = entries(overrides).find(Result::is_err) {
        return Err(invalid(OVERRIDES, entry, "expected HOST:COUNT, e.g. 127.0.0.1:200"));
    }

    BrokerConfigs { node: None, cluster: None, server: config }.check_connections_per_ip()?;
    let queued = config.get(broker_key!("queued.max.request.bytes" as i64));
    // A value of 0 or less turns this limit off.
    if (1..i64::from(config.socket_request_max_bytes)).contains(&queued) {
        let why = "queued.max.request.bytes must be larger or equal to socket.request.max.bytes";
        return Err(invalid("queued.max.request.bytes", queued.to_string(), why));
    }
    Ok(())
}

/// The host and count of each entry of `HOST:COUNT,…`. An invalid entry is returned as an error.
fn entries(overrides: &str) -> impl Iterator<Item = Result<(&str, usize), &str>> {
    overrides
        .split(',')
        .map(str::trim)
        .filter(|entry| !entry.is_empty())
        .map(|entry| {
            let (host, count) = entry.rsplit_once(':').ok_or(entry)?;
            Ok((host.trim().trim_matches(['[', ']']), count.trim().parse().map_err(|_| entry)?))
        })
}

/// The limits for a server's shell. The connection limits are left for `refresh` to set and keep up to date, with
/// [`DynamicLimits`].
pub(in crate::native) fn shell_limits<N>(config: &ServerConfig, refresh: Refresh<N>) -> Limits<N> {
    let request_bytes_max = config.socket_request_max_bytes.unsigned_abs();
    let queued_bytes_max = config
        .queued_request_bytes_max()
        .and_then(|bytes| usize::try_from(bytes).ok());

    let limits_of = |Listener { name, .. }: &Listener| ListenerLimits {
        key: format!("listener.name.{}.max.connections", name.to_lowercase()),
        total: usize::MAX,
        is_controller: false,
        is_protected: *name == config.inter_broker_listener_name && config.listeners.len() > 1,
    };
    let of_broker = config.listeners.iter().map(limits_of);
    let of_controller = config
        .controller_listeners
        .iter()
        .map(|listener| ListenerLimits { is_controller: true, ..limits_of(listener) });
    let all_listeners = config.listeners.iter().chain(&config.controller_listeners);

    Limits {
        sockets_max: sockets_max(),
        connections: ConnectionLimits { listeners: of_broker.chain(of_controller).collect(), ..Default::default() },
        listener_ports: all_listeners.map(|listener| listener.address.port).collect(),
        requests: queued_bytes_max.map(|queued_bytes_max| RequestLimits { queued_bytes_max, request_bytes_max }),
        unread_bytes_max: config.unread_response_bytes_max(),
        uses_sendfile: config.get(broker_key!("steplog.sendfile.enable" as bool)),
        refresh,
    }
}

/// Reads the connection limits that are in effect.
#[derive(Debug, Default)]
pub(in crate::native) struct DynamicLimits {
    /// The latest value of `max.connections.per.ip.overrides`. Host names are resolved only when it changes.
    overrides: String,
}

impl DynamicLimits {
    pub(crate) fn update(&mut self, configs: BrokerConfigs<'_>, limits: &mut ConnectionLimits) {
        let count = |limit: i32| usize::try_from(limit).unwrap_or(0);
        limits.total = count(configs.get(broker_key!("max.connections" as i32)));
        limits.per_ip = count(configs.get(broker_key!("max.connections.per.ip" as i32)));
        for ListenerLimits { key, total, .. } in &mut limits.listeners {
            let dynamic = configs.value(key).and_then(|value| value.trim().parse().ok());
            *total = dynamic
                .or(configs.server.listener_max_connections.get(key).copied())
                .unwrap_or(usize::MAX);
        }

        let overrides = configs.value(OVERRIDES).unwrap_or_default();
        if overrides != self.overrides {
            overrides.clone_into(&mut self.overrides);
            limits.per_ip_overrides = resolve(overrides);
        }
    }
}

fn resolve(overrides: &str) -> HashMap<IpAddr, usize> {
    let mut resolved = HashMap::new();
    for entry in entries(overrides) {
        let addresses_and_count = entry.and_then(|(host, count)| match (host, 0).to_socket_addrs() {
            Ok(addresses) => Ok((addresses, count)),
            Err(_) => Err(host),
        });
        match addresses_and_count {
            Ok((addresses, count)) => resolved.extend(addresses.map(|address| (address.ip().to_canonical(), count))),
            Err(entry) => warn!(target: CONFIG, entry, "Ignoring an entry of {OVERRIDES}: expected a known HOST:COUNT"),
        }
    }
    resolved
}
