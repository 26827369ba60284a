//! Free ports on loopback for the listeners of our nodes.

use std::collections::BTreeMap;
use std::io;
use std::net::{Ipv4Addr, SocketAddr, ToSocketAddrs};

use tokio::net::TcpSocket;

use crate::experiment::Role;
use crate::native::os;
use crate::native::shell::socket_for;
use crate::node::Address;

pub const HOST: &str = "127.0.0.1";

/// A port for every listener that was asked for.
///
/// The sockets stay bound and never listen. So nobody else is given a node's port while the node is down, not even a
/// client that connects to it: its own end could get that very port, and the node would not come back.
#[derive(Debug)]
pub struct Ports {
    numbers: BTreeMap<(i32, Role), u16>,
    _held: Vec<TcpSocket>,
}

impl Ports {
    /// `first`: the first listener's port, the others' follow; without it any free ones. An error comes with the port
    /// that cannot be had.
    pub fn hold(listeners: &[(i32, Role)], first: Option<u16>) -> Result<Ports, (u16, io::Error)> {
        let mut numbers = BTreeMap::new();
        let mut held = Vec::new();
        for (offset, listener) in (0..).zip(listeners) {
            let wanted = match first {
                None => 0,
                Some(first) => first.checked_add(offset).ok_or((u16::MAX, io::ErrorKind::InvalidInput.into()))?,
            };
            let wanted_at = SocketAddr::from((Ipv4Addr::LOCALHOST, wanted));
            let (socket, number) = bind(wanted_at).map_err(|error| (wanted, error))?;
            numbers.insert(*listener, number);
            held.push(socket);
        }
        // Elsewhere no other process can bind a port that is held; there it was held until all were found.
        held.retain(|_| cfg!(target_os = "linux"));
        Ok(Ports { numbers, _held: held })
    }

    pub fn address(&self, node: i32, role: Role) -> Address {
        Address { host: HOST.to_owned(), port: self.numbers.get(&(node, role)).copied().unwrap_or(0) }
    }
}

/// Puts a free port in the place of port 0; held like those of [`Ports`] as long as what is returned. An address that
/// cannot be had stays as it is, for whoever listens there to complain.
pub fn choose_port(address: &mut Address) -> Option<TcpSocket> {
    let wanted = (address.host.as_str(), address.port).to_socket_addrs().ok()?.next().filter(|at| at.port() == 0)?;
    let (socket, port) = bind(wanted).ok()?;
    address.port = port;
    Some(socket).filter(|_| cfg!(target_os = "linux"))
}

fn bind(address: SocketAddr) -> io::Result<(TcpSocket, u16)> {
    let (socket, address) = socket_for(address)?;
    // Linux lets several sockets that say so have one port until one of them listens. A port that nobody chose must not
    // be had in that way; a given one must be had although connections of an earlier life linger there.
    if address.port() != 0 {
        os::allow_rebinding(&socket)?;
    }
    socket.bind(address)?;
    os::allow_rebinding(&socket)?;
    let port = socket.local_addr()?.port();
    Ok((socket, port))
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn a_held_port_refuses_connections_until_its_node_listens_there_again_and_again() {
        let ports = Ports::hold(&[(1, Role::Broker)], None).unwrap();
        let address = (HOST, ports.address(1, Role::Broker).port);
        for _ in 0..2 {
            assert_eq!(TcpStream::connect(address).unwrap_err().kind(), io::ErrorKind::ConnectionRefused);
            let node = TcpListener::bind(address).unwrap();
            drop(TcpStream::connect(address).unwrap());
            drop(node);
        }
    }

    #[test]
    fn chosen_ports_follow_each_other_and_one_that_is_taken_is_named() {
        let listeners = [(1, Role::Broker), (1, Role::Controller)];
        // Whether two free ports stand side by side is chance.
        let ports = (0..100).find_map(|_| {
            let first = TcpListener::bind((HOST, 0)).unwrap().local_addr().unwrap().port();
            Some((first, Ports::hold(&listeners, Some(first)).ok()?))
        });
        let (first, ports) = ports.unwrap();
        assert_eq!(ports.address(1, Role::Controller).port, first + 1);
        let _taken = TcpListener::bind((HOST, first + 1)).unwrap();
        assert_eq!(Ports::hold(&listeners, Some(first)).unwrap_err().0, first + 1);
    }
}
