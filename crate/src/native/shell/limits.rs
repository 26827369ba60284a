//! What a server's shell accepts from its peers. [`super::admission`], [`super::request_pool`] and [`super::unread`] enforce it.

use std::collections::HashMap;
use std::net::IpAddr;

/// Applies the node's dynamic configuration.
pub(crate) type Refresh<N> = Box<dyn FnMut(&mut N, &mut ConnectionLimits)>;

pub(crate) struct Limits<N> {
    /// The limit on all sockets of the shell, outbound ones included.
    pub sockets_max: usize,
    pub connections: ConnectionLimits,
    /// The port of every listener. Two may have the same port, each in one address family.
    pub listener_ports: Vec<u16>,
    pub requests: Option<RequestLimits>,
    /// `steplog.queued.max.response.bytes`
    pub unread_bytes_max: u64,
    /// `steplog.sendfile.enable`
    pub uses_sendfile: bool,
    /// Called before each connection is admitted, and periodically.
    pub refresh: Refresh<N>,
}

/// The quotas on connections. As in Kafka, the broker's listeners and the controller's are counted separately.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConnectionLimits {
    /// `max.connections`
    pub total: usize,
    /// `max.connections.per.ip`
    pub per_ip: usize,
    /// `max.connections.per.ip.overrides`
    pub per_ip_overrides: HashMap<IpAddr, usize>,
    /// The limits of each listener, indexed by its id.
    pub listeners: Vec<ListenerLimits>,
}

#[derive(Debug, Clone)]
pub(crate) struct ListenerLimits {
    /// The name of the key that sets `total`: `listener.name.NAME.max.connections`.
    pub key: String,
    /// The most connections that this listener may have.
    pub total: usize,
    pub is_controller: bool,
    /// Whether this is the inter-broker listener of a broker with several. `max.connections` does not block it.
    pub is_protected: bool,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct RequestLimits {
    /// `queued.max.request.bytes`. At least `request_bytes_max`.
    pub queued_bytes_max: usize,
    /// `socket.request.max.bytes`
    pub request_bytes_max: u32,
}
