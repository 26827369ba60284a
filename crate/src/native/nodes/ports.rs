//! Reserves ports for the nodes' listeners.
//!
//! A listener has three addresses, which are often the same:
//!
//! - The *advertised* address is the one that clients are given.
//! - The *bound* address is where their connections arrive on this machine.
//! - The *direct* address is where the node itself listens. It differs if a proxy listens on the bound address.

use std::collections::BTreeMap;
use std::io;

use crate::lab::gateway::{ClientAddresses, LOOPBACK};
use crate::native::listener::BoundPort;
use crate::native::shell::Routes;
use crate::protocol::node::Address;
use crate::simulator::experiment::Role;

/// Whether a node can bind a port that is still reserved, which only Linux allows.
const CAN_BIND_RESERVED_PORT: bool = cfg!(target_os = "linux");

/// How clients reach the brokers.
#[derive(Clone, Copy)]
pub(crate) enum ClientAccess {
    Direct,
    /// A proxy listens on the ports for clients. Each broker gets a second, free loopback port to listen on.
    Proxied,
}

/// One reserved port per listener.
///
/// On Linux, the sockets stay bound but never listen. This keeps the kernel from assigning a node's port elsewhere while
/// the node is down, for example as a client's ephemeral port, which would prevent the restart.
#[derive(Debug)]
pub(crate) struct Ports {
    /// The port of each listener, by node id and role.
    numbers: BTreeMap<(i32, Role), u16>,
    clients: ClientAddresses,
    /// The ports on which the brokers themselves listen, if a proxy has taken their ports for clients.
    behind_proxy: Option<Box<Ports>>,
    /// The sockets that keep the ports reserved.
    _held: Vec<BoundPort>,
}

impl Ports {
    /// Reserves consecutive loopback ports starting at `first`, or any free ones. An error includes the address that is
    /// unavailable.
    pub(crate) fn reserve(listeners: &[(i32, Role)], first: Option<u16>) -> Result<Ports, (Address, io::Error)> {
        Ports::reserve_for_clients(listeners, ClientAddresses::on_loopback(first), ClientAccess::Direct)
    }

    /// Reserves the ports that `clients` describes. Controllers are always on loopback.
    pub(crate) fn reserve_for_clients(
        listeners: &[(i32, Role)],
        clients: ClientAddresses,
        access: ClientAccess,
    ) -> Result<Ports, (Address, io::Error)> {
        let mut numbers = BTreeMap::new();
        let mut held = Vec::new();
        for (offset, &(node, role)) in (0..).zip(listeners) {
            let host = bound_host(&clients, role);
            let failed = |port, error: io::Error| (Address { host: host.clone(), port }, error);
            let wanted = match clients.first_port {
                Some(first) => first.checked_add(offset),
                // Port 0 selects a free port.
                None => Some(0),
            };
            let wanted = wanted.ok_or_else(|| failed(u16::MAX, io::Error::other("more ports are needed after it")))?;
            let bound = BoundPort::bind(&host, wanted).map_err(|error| failed(wanted, error))?;
            numbers.insert((node, role), bound.port);
            held.push(bound);
        }

        let brokers: Vec<_> = listeners
            .iter()
            .copied()
            .filter(|(_, role)| *role == Role::Broker)
            .collect();
        let behind_proxy = match access {
            ClientAccess::Direct => None,
            ClientAccess::Proxied => Some(Box::new(Ports::reserve(&brokers, None)?)),
        };

        // Where a reserved port would block its own node, the ports are only chosen, and then released.
        if !CAN_BIND_RESERVED_PORT {
            held.clear();
        }
        Ok(Ports { numbers, clients, behind_proxy, _held: held })
    }

    /// Where the node itself listens.
    pub(crate) fn direct_address(&self, node: i32, role: Role) -> Address {
        match &self.behind_proxy {
            Some(direct) if role == Role::Broker => direct.bound_address(node, role),
            _ => self.bound_address(node, role),
        }
    }

    /// The routes that bypass the proxy, if there is one.
    pub(crate) fn direct_routes(&self) -> Routes {
        let brokers = self.behind_proxy.iter().flat_map(|ports| ports.numbers.keys());
        brokers
            .map(|&(node, role)| (self.address(node, role), self.direct_address(node, role)))
            .collect()
    }

    /// The advertised address.
    pub(crate) fn address(&self, node: i32, role: Role) -> Address {
        let bound = self.bound_address(node, role);
        if role == Role::Broker { self.clients.advertised(node, bound) } else { bound }
    }

    /// Where connections to the advertised address arrive.
    pub(crate) fn bound_address(&self, node: i32, role: Role) -> Address {
        Address { host: bound_host(&self.clients, role), port: self.numbers.get(&(node, role)).copied().unwrap_or(0) }
    }
}

fn bound_host(clients: &ClientAddresses, role: Role) -> String {
    if role == Role::Broker { clients.bound_host.clone() } else { LOOPBACK.to_owned() }
}

/// Replaces port 0 with a free port, reserved as in [`Ports`] until the result is dropped. An address that cannot be
/// bound is left unchanged, so that its listener reports the error.
pub(crate) fn choose_port(address: &mut Address) -> Option<BoundPort> {
    if address.port != 0 {
        return None;
    }

    let bound = BoundPort::bind(&address.host, 0).ok()?;
    address.port = bound.port;
    CAN_BIND_RESERVED_PORT.then_some(bound)
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn a_reserved_port_refuses_connections_and_can_be_listened_on_repeatedly() {
        let ports = Ports::reserve(&[(1, Role::Broker)], None).unwrap();
        let address = (LOOPBACK, ports.address(1, Role::Broker).port);
        for _ in 0..2 {
            assert_eq!(TcpStream::connect(address).unwrap_err().kind(), io::ErrorKind::ConnectionRefused);
            let node = TcpListener::bind(address).unwrap();
            drop(TcpStream::connect(address).unwrap());
            drop(node);
        }
    }

    #[test]
    fn fixed_ports_are_consecutive_and_an_error_names_the_port_in_use() {
        let listeners = [(1, Role::Broker), (1, Role::Controller)];
        // The port after a free one may be in use, so try several.
        let ports = (0..100).find_map(|_| {
            let first = TcpListener::bind((LOOPBACK, 0)).unwrap().local_addr().unwrap().port();
            Some((first, Ports::reserve(&listeners, Some(first)).ok()?))
        });
        let (first, ports) = ports.unwrap();
        assert_eq!(ports.address(1, Role::Controller).port, first + 1);
        let _taken = TcpListener::bind((LOOPBACK, first + 1)).unwrap();
        let (unavailable, _) = Ports::reserve(&listeners, Some(first)).unwrap_err();
        assert_eq!(unavailable.port, first + 1);
    }
}
